import type { QuorumMember } from '../quorum/member.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';

/** The start of `filesText` while the first data waits for the other voters. */
export const foundingText = 'this new ensemble waits for';

/** The wait of a member without a leader. */
export interface LeaderWait {
  readonly waitedMs: number;
  /** Its own line, which it keeps when the configuration in force lacks it. */
  readonly self: QuorumMember;
  readonly view: QuorumView;
  readonly phase: 'election' | 'discovery' | 'synchronization' | 'broadcast';
  /** The elected member that it tries to join, or itself; null during an election. */
  readonly leaderId: number | null;
  /** Whether its files have ever been in an epoch. */
  readonly hasJoined: boolean;
  /** See `Membership.wasListed`. */
  readonly wasListed: boolean;
  /** Why the files of voters keep it from serving; null when they do not. */
  readonly filesText: string | null;
  /** The other voters. */
  readonly voters: readonly VoterContact[];
}

/** A voter, as a waiting member knows it. */
export interface VoterContact {
  readonly sid: number;
  /**
   * Null while there is a link. Otherwise the network's reason for the last failed dial, or
   * `dialling` before the first result, `closed` when a link has ended, or `noReturn` when the
   * voter has accepted the request to dial this member.
   */
  readonly failure: string | null;
  /** Its last vote during this wait; null if there is none. `state` is a `PeerState`. */
  readonly vote: {
    readonly state: number;
    readonly leader: number;
    readonly configText: string | null;
    readonly ageMs: number;
  } | null;
}
