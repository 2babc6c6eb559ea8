import { type Acl, JuteWriter, OpCode, Perms } from '@meerkat/protocol';

/** The ACL with all permissions for all clients. */
export const openAcl: readonly Acl[] = [
  { perms: Perms.all, id: { scheme: 'world', id: 'anyone' } },
];

/** Encodes a request without its length: the header and the record written by `write`. */
export function encodeRequest(
  xid: number,
  type: number,
  write: (writer: JuteWriter) => void = () => {},
): Uint8Array {
  const writer = new JuteWriter(128);
  writer.writeInt(xid);
  writer.writeInt(type);
  write(writer);
  return writer.toBytes();
}

/** A ping request. */
export const pingRequest: Uint8Array = encodeRequest(-2, OpCode.ping);
