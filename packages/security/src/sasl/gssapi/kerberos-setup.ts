/** Checks of the Kerberos installation. They read files on this thread, and never ask the KDC. */
import { parseKerberosName, SaslError } from '@meerkat/protocol';
import { GssContext, type KerberosLogin } from './gss-context.ts';
import { GssLibrary, type Handle } from './gss-library.ts';
import { displayName, importName, kerberosMechanism } from './gss-names.ts';

/**
 * Checks that Kerberos is installed, and that the keytab has a key of the principal.
 *
 * @throws SaslError that names the missing part
 */
export function checkKerberosServer(login: KerberosLogin): void {
  const context = new GssContext('server', login);
  try {
    context.acquireNow();
  } finally {
    context.close();
  }
}

/**
 * As `checkKerberosServer`, for a client, which may have no keytab.
 *
 * @throws SaslError that names the missing part
 */
export function checkKerberosClient(login: KerberosLogin): void {
  if (login.keytab === undefined) GssLibrary.load();
  else checkKerberosServer(login);
}

/**
 * Returns `default_realm` of krb5.conf; null when there is none.
 *
 * @throws SaslError when Kerberos is not installed
 */
export function defaultRealm(): string | null {
  const library = GssLibrary.load();
  const name: Handle = [null];
  const withRealm: Handle = [null];
  try {
    importName('any', 'principal', name);
    library.call('canonicalize_name', name[0], kerberosMechanism, withRealm);
    return parseKerberosName(displayName(withRealm))?.realm ?? null;
  } catch (error) {
    if (error instanceof SaslError) return null;
    throw error;
  } finally {
    library.call('release_name', name);
    library.call('release_name', withRealm);
  }
}
