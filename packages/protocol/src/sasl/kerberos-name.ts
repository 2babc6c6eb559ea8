/** A Kerberos principal: `primary@REALM` or `primary/host@REALM`. */
export interface KerberosName {
  /** The user or service. */
  readonly primary: string;
  readonly host: string | null;
  readonly realm: string;
}

/** Splits a principal. Returns null if it has no realm, an empty part, more parts or an escape. */
export function parseKerberosName(principal: string): KerberosName | null {
  const match = /^([^/@\\]+)(?:\/([^/@\\]+))?@([^/@\\]+)$/.exec(principal);
  if (match === null) return null;
  const [, primary = '', host = null, realm = ''] = match;
  return { primary, host, realm };
}
