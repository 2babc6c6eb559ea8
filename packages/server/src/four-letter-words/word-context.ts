import type { PortKind, ServerConfig } from '../configuration/settings/server-config.ts';
import type { ClientConnection, ClientPeer } from '../listener/client-connection.ts';
import type { ListenerCounters } from '../listener/listener-counters.ts';
import type { WordAnswer } from '../listener/long-answers.ts';
import type { PathFilter } from './hidden-paths.ts';
import type { ServerView } from './server-view.ts';

/** The fields of a connection that words show. */
export interface ShownConnection extends Pick<ClientConnection, 'id' | 'phase'>, ClientPeer {
  readonly stream: { readonly unsentBytes: number };
}

/** The data that words can use. */
export interface WordContext {
  readonly view: ServerView;
  readonly config: ServerConfig;
  /** The port in use; null if there is none. */
  readonly portOf: (kind: PortKind) => number | null;
  /** Names and values for `mntr`. */
  readonly featureMetrics: () => readonly (readonly [string, number])[];
  /** Further ones, from which other members describe this one. They need the admin server. */
  readonly figures?: () => Iterable<readonly [string, number]>;
  /** `SyncWatch.overdueMs`. */
  readonly syncOverdueMs?: () => number;
  /** Numbers and texts that only other members get, also while this one does not serve. */
  readonly notes?: () => readonly (readonly [string, number | string])[];
  /** Lines for `conf`. */
  readonly securitySettings: () => readonly string[];
  readonly connections: () => ReadonlyMap<number, ShownConnection>;
  /** The size of the files in a directory, for a server whose disk is not that of the machine. */
  readonly directoryBytes?: (directory: string) => number;
  readonly listenerCounters: () => Readonly<ListenerCounters>;
  /** `ConnectionThrottle.dropProbability`. */
  readonly dropProbability: () => number;
  /** The value of `gtmk` and `stmk`. It has no effect, as in ZooKeeper. */
  traceMask: bigint;
}

/** `ZooTrace.java`: client requests, sessions and warnings. It is only reported, never used. */
export const defaultTraceMask = 306n;

/**
 * Answers one word that has arrived on a port. The text is sent unchanged. Without `maySee`, it
 * has no paths.
 */
export type Word = (context: WordContext, port: PortKind, maySee?: PathFilter) => WordAnswer;

/** The answer to most words while the server does not serve. */
export const notServing = 'This ZooKeeper instance is not currently serving requests';

/** Makes a word answer `notServing` and a newline while the server does not serve. */
export function whenServing(word: Word): Word {
  return (context, ...rest) => (context.view.serving ? word(context, ...rest) : `${notServing}\n`);
}

/** Returns the whole answer to a short word. */
export function answerText(word: Word, context: WordContext): string {
  const answer = word(context, 'client');
  return typeof answer === 'string' ? answer : [...answer].join('');
}
