import type { Client, EndedSession, Session, Watch } from '@meerkat/api';
import type { LockNode } from '@meerkat/api/locks';
import type { Parts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';

/** Queries about sessions, and their locks and watches. Ids are in the form of `formatLong`. */
export interface SessionQueries {
  /** Fails unless the client ports would admit the visitor. */
  admitToSessions(visitor: Visitor): void;
  /** Sends the notice `sessionEvents` now. */
  flushSessionEvents(): void;
  sessionSettings(): SessionSettings;
  /** All sessions. Those without a connection to this member have the state `unknown`. */
  openSessions(): Parts<readonly SampledSession[]>;
  /** The sessions that own a readable ephemeral in a subtree. */
  ephemeralOwners(visitor: Visitor, path: string): ReadonlySet<string>;
  /** The first readable ephemerals of a session. */
  ephemeralPaths(visitor: Visitor, id: string): string[];
  /** For each closeSession, those of its paths that the visitor may see. */
  readableDeletions(
    visitor: Visitor,
    closings: readonly { zxid: number; paths: readonly string[] }[],
  ): string[][];
  /** Returns when the end is applied here; false if there is no such session. */
  closeSession(visitor: Visitor, id: string): boolean;
  /** The lock nodes whose paths start with `prefix`, and whose parents the visitor can read. */
  lockNodes(visitor: Visitor, prefix: string): Parts<readonly LockNode[]>;
  /** For each path, a zxid after which its list of children has not changed. */
  childListZxids(paths: readonly string[]): number[];
  watches(visitor: Visitor, search: WatchSearch): { total: number; watches: Watch[] };
}

/** Notices about sessions. */
export interface SessionNotices {
  sessionEvents: {
    /** New connections, and connections with a new identity. */
    readonly clients: readonly SessionClient[];
    /** Oldest first. */
    readonly ended: readonly SessionEnd[];
  };
}

/** The settings that decide which conclusions are valid. All members should have the same. */
export interface SessionSettings {
  /** `cons` on the plain port does not list the clients of the secure port. */
  readonly hasSecurePort: boolean;
  readonly hasLocalSessions: boolean;
  /** Whether the log names the znodes that the end of a session deletes. */
  readonly logsClosedPaths: boolean;
}

/** An open session, with a counter in place of its rate. */
export interface SampledSession extends Omit<Session, 'requestsPerSecond'> {
  /** Requests and pings of its connection. */
  readonly received: number | null;
}

/** A line of `sessions.log`. */
export interface SessionClient extends Client {
  readonly id: string;
  readonly timeMs: number;
}

/** The record of a session's end. */
export interface SessionEnd extends Omit<EndedSession, 'explanation' | 'deleted'> {
  readonly ephemerals: number;
  /** The first of them, without regard to ACLs. */
  readonly paths: readonly string[];
}

/** The watches of a session, those that a change of a path fires, or those that are both. */
export interface WatchSearch {
  readonly path: string | undefined;
  readonly session: string | undefined;
  readonly offset: number;
  readonly limit: number;
}
