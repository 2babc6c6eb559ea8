import { bufferOf, emptyBuffer, type GssBuffer, GssLibrary, type Handle } from './gss-library.ts';

/** The OID 1.2.840.113554.1.2.2: Kerberos 5, the only mechanism that is used. */
export const kerberosMechanism: GssBuffer = bufferOf(Buffer.from('2a864886f712010202', 'hex'));

const nameTypes = {
  /** `name/host@REALM`, by default in the default realm. */
  principal: bufferOf(Buffer.from('2a864886f71201020201', 'hex')),
  /** `service@host`; krb5.conf decides the canonical host and the realm. */
  service: bufferOf(Buffer.from('2a864886f71201020104', 'hex')),
};

/** Stores a name in `name`, which the caller has to release. */
export function importName(text: string, type: 'principal' | 'service', name: Handle): void {
  GssLibrary.load().call('import_name', bufferOf(Buffer.from(text)), nameTypes[type], name);
}

/** The text of a name. */
export function displayName(name: Handle): string {
  const library = GssLibrary.load();
  const text = emptyBuffer();
  library.call('display_name', name[0], text, null);
  return library.take(text).toString();
}
