/** Checks the client of a new rule, so that a misspelt one does not pass for enforced. */
import type { Session } from '@meerkat/api';
import { ApiError } from '../base/api-error.ts';
import { isClient } from '../sessions/session-facts.ts';

/** @throws ApiError for a subject that no certificate can have */
export function checkSpelling(client: string): void {
  if (client.startsWith('x509:') && !subject.test(client.slice('x509:'.length))) {
    throw new ApiError(
      'BADARGUMENTS',
      `Cannot set the rule: the client is ${JSON.stringify(client)}, expected a subject as in x509:CN=orders,O=Acme: in the reverse of OpenSSL's order, with keywords in capitals, and no spaces around = and commas.`,
      copyHint,
    );
  }
}

/**
 * Returns the number of connections that a rule for this client meets.
 *
 * @throws ApiError if it meets none, and differs from a user only in order, case or spaces
 */
export function countConnections(
  client: string,
  sessions: readonly Pick<Session, 'state' | 'address' | 'users'>[],
): number {
  const met = sessions.filter((session) => isClient(client, session));
  const wanted = looseName(client);
  const others = new Set(met.length > 0 ? [] : sessions.flatMap(({ users }) => users));
  // Any client can choose its digest name, and could so keep a rule from being set.
  const meant = [...others].find(
    (user) => !user.startsWith('digest:') && looseName(user) === wanted,
  );
  if (meant === undefined) return met.filter(({ state }) => state === 'connected').length;
  const message = `Cannot set the rule: ${JSON.stringify(client)} would not match the user ${JSON.stringify(meant)}.`;
  throw new ApiError('BADARGUMENTS', message, copyHint);
}

/** OpenSSL prints the parts of a subject in the opposite order. */
function looseName(user: string): string {
  return user.toLowerCase().replaceAll(' ', '').split(/[:,]/).sort().join();
}

const copyHint = 'Copy the name from `meerkat sessions --by user`.';

/* The results of `formatX500Name`. */
const keyword = '(?:CN|C|L|ST|STREET|O|OU|UID|DC)';
const character = String.raw`(?:[^,=+<>#;"\\ ]|\\[,=+<>#;"\\ \r]|\\00)`;
const text = `(?:${character}(?: *${character})*)?`;
const attribute = String.raw`(?:${keyword}=${text}|(?:${keyword}|\d+(?:\.\d+)+)=#[0-9a-f]+)`;
const subject = new RegExp(`^${attribute}(?:[,+]${attribute})*$`);
