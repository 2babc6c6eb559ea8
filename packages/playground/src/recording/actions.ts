import type { NodeName } from './names.ts';

/**
 * A change that the user makes to the world. An action that does not apply, like the start of a
 * running member, has no effect.
 */
export type Action =
  /** For members and clients. `kill` ends the process; `powerCut` also loses unsynced data. */
  | { readonly type: 'start' | 'kill' | 'powerCut' | 'pause' | 'resume'; readonly node: NodeName }
  | { readonly type: 'fillDisk' | 'freeDisk'; readonly node: NodeName }
  /** Cuts the link between two nodes in both directions, or makes it normal again. */
  | { readonly type: 'cut' | 'restore'; readonly a: NodeName; readonly b: NodeName }
  | { readonly type: 'slow'; readonly a: NodeName; readonly b: NodeName; readonly delayMs: number }
  /** Cuts every link between the two sides. A node on neither side keeps its links. */
  | { readonly type: 'partition'; readonly a: readonly NodeName[]; readonly b: readonly NodeName[] }
  /** Makes all links normal. */
  | { readonly type: 'heal' }
  /** Starts a member with the lowest free id, and adds it by a reconfiguration. */
  | { readonly type: 'addMember'; readonly isObserver: boolean }
  /** Removes a member by a reconfiguration, then stops it. */
  | { readonly type: 'removeMember'; readonly node: NodeName }
  | AddClient
  /** Passes a line to the program of a client, for example a command to the shell. */
  | { readonly type: 'input'; readonly node: NodeName; readonly line: string }
  /** A client writes a znode `count` times. It creates the znode if necessary. */
  | {
      readonly type: 'write';
      readonly node: NodeName;
      readonly path: string;
      readonly count: number;
    };

/** Starts a new client. */
export interface AddClient {
  readonly type: 'addClient';
  readonly node: NodeName;
  /** The name of its program, for example `shell`. */
  readonly program: string;
  /** Passed to the program. Default: empty. */
  readonly argument?: string;
  /** The id of the member that it connects to first. Default: clients take members in turn. */
  readonly member?: number;
  /** Whether it connects to no other member. Default: false. */
  readonly isPinned?: boolean;
  /** Default: 6,000. Members grant 2 to 20 ticks. */
  readonly sessionTimeoutMs?: number;
}

/** An action at a whole millisecond of simulated time. It follows all events up to that time. */
export interface TimedAction {
  readonly timeMs: number;
  readonly action: Action;
}

/** The start of a world. The same scenario and the same actions give the same recording. */
export interface Scenario {
  readonly seed: number;
  /** Voters have the ids from 1; observers follow. */
  readonly voters: number;
  /** Default: 0. */
  readonly observers?: number;
  /** Ids of the members that do not start at time 0. */
  readonly down?: readonly number[];
  /** Default: 500. */
  readonly tickTimeMs?: number;
  /** Minimum and maximum latency, ms. Default: always 10, so that a broadcast arrives together. */
  readonly latencyMs?: readonly [number, number];
  /** With -1, a member that misses over 500 writes gets a SNAP. Default: -1. */
  readonly snapshotSizeFactor?: number;
  /** Actions that prepare the world, in order, none after `startMs`. */
  readonly setUp?: readonly TimedAction[];
  /** The time at which the user takes over. Default: 0. */
  readonly startMs?: number;
}
