import type { ZooKeeper } from '@meerkat/client/browser';
import type { OutputLine, Report } from '../recording/states.ts';

/**
 * The code that a simulated client runs, once for each start of its process. The client stays
 * connected after the promise has settled; a rejection is printed. A program must take time and
 * random numbers only from its context, or replays differ.
 */
export type Program = (context: ProgramContext) => Promise<void>;

/** Programs by the name that `addClient` uses. `load` is called when a client is added. */
export type Programs = Readonly<Record<string, Program | { load(): Promise<Program> }>>;

/** The process of a program. */
export interface ProgramContext {
  readonly name: string;
  /** The argument of `addClient`. */
  readonly argument: string;
  /** The current client. It may still be connecting. Its servers are `zk1:2181` and so on. */
  readonly zk: ZooKeeper;
  /**
   * Closes `zk` and replaces it with a client that has a new session.
   *
   * @param member the id of the member that it connects to first. Default: as in `addClient`
   */
  reopen(member?: number): ZooKeeper;
  /** Waits for the line of the next `input` action. Lines are queued, and are not echoed. */
  readLine(): Promise<string>;
  /** Adds lines to the terminal of the client. Default stream: `output`. */
  print(text: string, stream?: OutputLine['stream']): void;
  /** Sets the state that the page shows at the client. */
  report(report: Report | null): void;
  /** Waits in simulated time, and until the process is not paused. */
  sleep(ms: number): Promise<void>;
  /** The state of something outside ZooKeeper, which all clients reach at once. */
  readResource(name: string): Report | undefined;
  writeResource(name: string, report: Report): void;
}
