import type { MemberFacts } from '../member-facts.ts';

/** The facts of member 1 in an ensemble with these `server.N` values, from N = 1. */
export function factsOf(
  servers: readonly string[],
  changes: Partial<MemberFacts> = {},
): MemberFacts {
  return {
    id: 1,
    configurations: [servers.map((server, index) => `server.${index + 1}=${server}`).join('\n')],
    leaderId: null,
    leaderlessSinceMs: null,
    clientHost: null,
    clientPort: 2181,
    secureClientPort: null,
    adminPort: null,
    tickTimeMs: 2000,
    events: [],
    ...changes,
  };
}
