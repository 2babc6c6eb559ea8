import { pki } from '../tls-server.ts';

/*
 * One table of certificates and stores, for every program that checks certificates. The program has
 * the stores of a row, and talks to a peer that presents the row's chain.
 */

/** The files of a row. */
export interface SetUp {
  /** The key and the chain of the peer, PEM. */
  readonly peer: { readonly key: string; readonly cert: string };
  /** Has a certificate that `pki().authority` vouches for. */
  readonly keyStore: string;
  readonly keyPassword: string;
  readonly trustStore: string;
  readonly trustPassword: string;
}

/** A case, and the outcomes on it. */
export interface Row {
  readonly name: string;
  /** Creates the files that differ from an ordinary set-up. */
  readonly make: () => Partial<SetUp>;
  /** The cause that Meerkat names. Default: it accepts. */
  readonly refusal?: RegExp;
  /** A role in which the peer is accepted despite `refusal`. */
  readonly acceptedAs?: 'client' | 'server';
  /**
   * Set if Java decides the other way. Where only Java accepts, docs/reference/differences.md says
   * so.
   */
  readonly java?: 'accepts' | 'refuses';
  /** The name that a server or a member has to prove, if the row is about names. */
  readonly host?: string;
}

/** Creates the files of a row. */
export function setUpOf({ make }: Row): SetUp {
  const { authority, server, alice } = pki();
  return {
    peer: alice.tls,
    keyStore: server.keyStore(),
    keyPassword: '',
    trustStore: authority.certPath,
    trustPassword: '',
    ...make(),
  };
}

/** The keys of a set-up, after a prefix such as `ssl.`. */
export function settingsOf(setUp: SetUp, prefix: string): Record<string, string> {
  const entries = Object.entries({
    'keyStore.location': setUp.keyStore,
    'keyStore.password': setUp.keyPassword,
    'trustStore.location': setUp.trustStore,
    'trustStore.password': setUp.trustPassword,
  });
  const given = entries.filter(([, value]) => value !== '');
  return Object.fromEntries(given.map(([key, value]) => [prefix + key, value]));
}

/** The outcome for a peer that is not refused. */
export const accepted = /^accepted$/;

/** Meerkat's outcome for the peer of a row: `accepted`, or the cause. */
export function outcomeOf(row: Row, role: 'client' | 'server'): RegExp {
  // Servers do not check the names of clients.
  const isExempt = row.acceptedAs === role || (row.host !== undefined && role === 'client');
  return isExempt ? accepted : (row.refusal ?? accepted);
}
