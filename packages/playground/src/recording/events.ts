import type { Action } from './actions.ts';
import type { NodeName } from './names.ts';
import type {
  ClientState,
  LinkState,
  MemberState,
  OutputLine,
  Report,
  SessionState,
  Vote,
  Watch,
  Znode,
} from './states.ts';

/** An entry of a recording. Events are plain data, so a worker can post them. */
export type RecordedEvent = EventBody & { readonly timeMs: number };

/** The events of one kind. */
export type EventOf<Kind extends EventBody['kind']> = Extract<RecordedEvent, { kind: Kind }>;

/** A message, at the time when it is sent. */
export type Message = EventOf<'message'>;

/** A transaction, at the time when a leader has created it. It may never be committed. */
export type Transaction = EventOf<'transaction'>;

/** An event without its time. */
export type EventBody =
  | MessageBody
  | TransactionBody
  | { readonly kind: 'action'; readonly action: Action; readonly isSetUp: boolean }
  | { readonly kind: 'member'; readonly member: MemberState }
  | { readonly kind: 'memberRemoved'; readonly memberId: number }
  | { readonly kind: 'client'; readonly client: ClientState }
  | { readonly kind: 'links'; readonly links: readonly LinkState[] }
  | { readonly kind: 'sessions'; readonly sessions: readonly SessionState[] }
  | {
      readonly kind: 'sessionExpired';
      readonly sessionId: string;
      readonly client: NodeName | null;
    }
  | {
      readonly kind: 'tree';
      readonly memberId: number;
      readonly changed: readonly Znode[];
      readonly deleted: readonly string[];
    }
  | { readonly kind: 'output'; readonly client: NodeName; readonly line: OutputLine }
  /** A client has used something outside ZooKeeper, like the storage that a lock protects. */
  | {
      readonly kind: 'resource';
      readonly name: string;
      readonly client: NodeName;
      readonly report: Report;
    }
  /** A line of a member's log, or of the trace of a seed. Always in English. */
  | {
      readonly kind: 'notice';
      readonly level: 'info' | 'fault' | 'violation';
      readonly node: NodeName | null;
      readonly text: string;
    }
  /** The last event of a world that has reached a limit. */
  | { readonly kind: 'limit'; readonly limit: 'events' | 'memory' | 'duration' };

/** The purpose of a message. `sync` covers discovery and synchronization. */
export type Channel = 'election' | 'sync' | 'broadcast' | 'client' | 'watch' | 'ping';

/** The decoded bytes of a message. */
export interface MessageContent {
  readonly channel: Channel;
  /**
   * Between members: `VOTE`, or the packet (`PROPOSAL`, `ACK`, `SNAP`). From a client: `connect`,
   * or the operation (`setData`). To a client: `reply`, or the watch event (`NodeDataChanged`).
   */
  readonly type: string;
  /** The zxid of a packet, or of the write that a reply answers. */
  readonly zxid?: number;
  /** The operation in a REQUEST, PROPOSAL or INFORM, or the one that a reply answers. */
  readonly operation?: string;
  readonly path?: string;
  /** The error of a reply, for example `BADVERSION`. */
  readonly error?: string;
  /** Missing in the VOTE of an observer, which only asks for the leader. */
  readonly vote?: Vote;
  /** The session of a transaction, or the one that the reply to `connect` grants. */
  readonly sessionId?: string;
  /** The kind of watch that was set with a reply. */
  readonly watch?: Watch['kind'];
  /** The kinds of watches that were removed with a reply. */
  readonly removedWatches?: readonly Watch['kind'][];
}

interface MessageBody extends MessageContent {
  readonly kind: 'message';
  readonly from: NodeName;
  readonly to: NodeName;
  /** The time of its arrival, unless the link is cut. */
  readonly arrivesMs: number;
  /** Whether it was sent into a cut link. It arrives only if its connection outlasts the cut. */
  readonly isBlocked: boolean;
  /** Above 1 for a burst of messages of one type. The content is that of the last one. */
  readonly count: number;
}

interface TransactionBody {
  readonly kind: 'transaction';
  readonly zxid: number;
  /** The transaction before it in its leader's history; 0 for none. */
  readonly previousZxid: number;
  /** For example `create`, `closeSession`, or `error` for a write that has failed. */
  readonly operation: string;
  readonly path: string | null;
  readonly sessionId: string;
}
