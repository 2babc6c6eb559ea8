/**
 * The part of a configuration that decides about quorums, as JSON for claims and for `historyId`.
 */
import type { QuorumMember } from './member.ts';
import { type QuorumVerifier, quorumVerifierOf } from './quorum-verifier.ts';

export interface VoterList {
  readonly version: number;
  /** In ascending order. */
  readonly voters: readonly number[];
  /** The group and the weight of each voter; null when all votes count the same. */
  readonly groups: readonly (readonly [group: number, weight: number])[] | null;
}

export function voterListOf(verifier: QuorumVerifier): VoterList {
  const { version, groups } = verifier.config;
  const voters = verifier.voters.toSorted((a, b) => a - b);
  return {
    version,
    voters,
    groups: groups && voters.map((sid) => [groups.get(sid) ?? 0, verifier.weightOf(sid)]),
  };
}

/** Whether two lists have the same quorums, whatever their versions. */
export function isSameList(a: VoterList, b: VoterList): boolean {
  return JSON.stringify([a.voters, a.groups]) === JSON.stringify([b.voters, b.groups]);
}

/** Returns the verifier of a list. Its members have no addresses. */
export function verifierOfList({ version, voters, groups }: VoterList): QuorumVerifier {
  const memberOf = (id: number): QuorumMember => {
    return { id, type: 'participant', addresses: [], client: null, secureClient: null };
  };
  const column = (at: 0 | 1): Map<number, number> =>
    new Map(groups?.map((pair, index) => [voters[index] as number, pair[at]]));
  const members = new Map(voters.map((id) => [id, memberOf(id)]));
  return quorumVerifierOf({ version, members, groups: groups && column(0), weights: column(1) });
}

/** Whether parsed JSON is a list. */
export function isVoterList(value: unknown): value is VoterList {
  if (typeof value !== 'object' || value === null) return false;
  const { version, voters, groups } = value as Record<string, unknown>;
  if (!Number.isSafeInteger(version) || !areIntegers(voters)) return false;
  if (groups === null) return true;
  const isPair = (pair: unknown): boolean => areIntegers(pair) && pair.length === 2;
  return Array.isArray(groups) && groups.length === voters.length && groups.every(isPair);
}

function areIntegers(value: unknown): value is number[] {
  return Array.isArray(value) && value.every(Number.isInteger);
}
