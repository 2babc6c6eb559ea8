/** The states of the parts of a world. Times are simulated ms; session ids are `0x…`. */
import type { NodeName } from './names.ts';

export type ProcessStatus = 'running' | 'paused' | 'down';
export type Role = 'looking' | 'leading' | 'following' | 'observing';
export type Phase = 'election' | 'discovery' | 'synchronization' | 'broadcast';

/** A member. While it is down, it keeps its last epoch and zxids. */
export interface MemberState {
  readonly id: number;
  readonly name: NodeName;
  readonly status: ProcessStatus;
  readonly isObserver: boolean;
  /** `looking` until it serves clients, and while it is down. */
  readonly role: Role;
  /** The phase of ZAB; null while it is down. */
  readonly phase: Phase | null;
  /** Known from the end of the election on. */
  readonly leaderId: number | null;
  /** Its vote in the phase `election`. */
  readonly vote: Vote | null;
  readonly epoch: number;
  /** The last transaction on its disk; 0 for none. Never the start of an epoch, like 2.0. */
  readonly durableZxid: number;
  /** The last transaction in its tree; 0 for none. Never the start of an epoch. */
  readonly appliedZxid: number;
  /** How it has received the history of its current leader. */
  readonly sync: 'DIFF' | 'TRUNC' | 'SNAP' | null;
  /** The ids of the voters in its configuration. */
  readonly voters: readonly number[];
  readonly isDiskFull: boolean;
}

/** A vote for a candidate, with the history of the candidate. */
export interface Vote {
  readonly leaderId: number;
  readonly epoch: number;
  readonly zxid: number;
  readonly round: number;
  /**
   * `self`: the voter knows no better candidate. `epoch`, `zxid`, `id`: the first value in which
   * the candidate beats the voter. `established`: the result of a finished election.
   */
  readonly reason: 'self' | 'epoch' | 'zxid' | 'id' | 'established';
}

/** A client, as it sees itself. */
export interface ClientState {
  readonly name: NodeName;
  readonly program: string;
  readonly status: ProcessStatus;
  readonly connection: 'connecting' | 'connected' | 'disconnected' | 'expired' | 'closed';
  /** The member that it is connected to. */
  readonly memberId: number | null;
  /** Its latest session. */
  readonly sessionId: string | null;
  readonly watches: readonly Watch[];
  /** The latest report of its program. */
  readonly report: Report | null;
}

export interface Watch {
  readonly path: string;
  readonly kind: 'data' | 'exist' | 'child' | 'persistent' | 'persistentRecursive';
}

/** A state without a language: the page has a text for each code. */
export interface Report {
  readonly code: string;
  readonly values?: Readonly<Record<string, string | number>>;
}

/** A session, as the latest leader sees it. */
export interface SessionState {
  readonly id: string;
  readonly client: NodeName | null;
  readonly timeoutMs: number;
  /** The time at which it expires unless its client is heard; null while there is no leader. */
  readonly expiresMs: number | null;
}

/** One direction of a link that is cut or slow. */
export interface LinkState {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly isCut: boolean;
  /** Additional latency. */
  readonly delayMs: number;
}

/** A znode with its Stat. */
export interface Znode {
  readonly path: string;
  /** The first `limits.dataBytesMax` bytes, as text. */
  readonly data: string;
  readonly kind: 'persistent' | 'ephemeral' | 'container' | 'ttl';
  /** Whether its name ends in ten digits. ZooKeeper does not store the flag. */
  readonly isSequential: boolean;
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  /** Wall time, ms since 1970. */
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly ephemeralOwner: string | null;
  readonly dataLength: number;
  readonly numChildren: number;
}

/** A line in the terminal of a client. */
export interface OutputLine {
  readonly stream: 'input' | 'output' | 'error';
  readonly text: string;
}
