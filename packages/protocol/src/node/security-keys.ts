import { nearestKey } from './nearest-key.ts';

/** The keys of a program, and the state of its configuration. */
export interface KeyVocabulary {
  readonly known: readonly string[];
  /** The first one that matches a name counts. */
  readonly namespaces: readonly SecurityNamespace[];
  /** Returns the value in effect of a known key. */
  readonly valueInEffect: (key: string) => string | null | undefined;
}

/** The keys of a security feature, without the one that enables it. */
export interface SecurityNamespace {
  readonly pattern: RegExp;
  /** Why these keys can have no effect, such as `members do not use TLS`; false if they can. */
  readonly offBecause: string | false;
}

/** The result for an unknown key. */
export interface UnknownKeyResult {
  /** Otherwise, the text is a warning. */
  readonly isRefused: boolean;
  /** Continues a sentence that begins with the key. It never has the value. */
  readonly text: string;
}

/** Whether a name has a word of TLS, SASL or authentication. */
export function concernsSecurity(name: string): boolean {
  return securityWords.test(name);
}

/**
 * Decides about an unknown key. If it is in the namespace of a security feature, or misspells a
 * security key, it may ask for a protection that would be missing. So it is refused, unless it
 * cannot matter: its feature is off, or the right spelling would add no protection.
 *
 * @returns null for all other keys
 */
export function checkUnknownKey(
  name: string,
  value: string,
  { known, namespaces, valueInEffect }: KeyVocabulary,
): UnknownKeyResult | null {
  const nearest = nearestKey(name, known);
  const meant = nearest?.isMisspelt && concernsSecurity(nearest.key) ? nearest.key : null;
  const namespace = namespaces.find(({ pattern }) => pattern.test(meant ?? name));
  if (namespace === undefined && meant === null) return null;
  const remedy = nearest ? `remove it, or correct it (nearest key: ${nearest.key})` : 'remove it';
  const isRedundant =
    meant !== null && (value === valueInEffect(meant) || addsNothing.test(`${meant}=${value}`));
  const excuse = namespace?.offBecause || (isRedundant && 'the right key would add no protection');
  return excuse
    ? { isRefused: false, text: `is unknown, but harmless: ${excuse}; ${remedy}` }
    : { isRefused: true, text: `is unknown, and may ask for security that is missing; ${remedy}` };
}

/** Settings that relax a check, choose the own certificate, or help to open a store. */
const addsNothing =
  /clientAuth=none$|Verification=false$|^[\w.]*(keyStore\.|Store\.(type|password))/i;

const securityWords =
  /ssl|tls|https|x509|cert|revocation|ocsp|fips|sasl|kerberos|krb5|jaas|auth(?!ors)|secur|superuser|openTo|portUnification/i;
