/** Queries of the Kerberos installation. They read files on this thread, and never ask the KDC. */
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
  const context = new GssContext('server', login.principal, () => ({ keytab: login.keytab }));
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

/**
 * Gives a principal `service/host` the realm that `[domain_realm]` of krb5.conf has for its host,
 * as Java does. Unlike the name of a service in GSS-API, it does not replace the host through DNS.
 */
export function withRealmOfHost(principal: string): string {
  const host = /^[^/@]+\/([^/@]+)$/.exec(principal)?.[1];
  if (host === undefined) return principal;
  const library = GssLibrary.load();
  let realm = '';
  library.withKrb5((call) => {
    const realms: Handle = [null];
    if (!call('get_host_realm', host, realms)) return;
    realm = library.firstString(realms);
    call('free_host_realm', realms[0]);
  });
  return realm === '' ? principal : `${principal}@${realm}`;
}

/** Frees a ticket cache in memory. */
export function destroyTicketCache(name: string): void {
  GssLibrary.load().withKrb5((call) => {
    const cache: Handle = [null];
    if (call('cc_resolve', name, cache)) call('cc_destroy', cache[0]);
  });
}
