import type { Clock, Replica } from '@meerkat/engine';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { ReplicaView } from '../../four-letter-words/replica-view.ts';
import type { WordContext } from '../../four-letter-words/word-context.ts';
import type { ClientListener } from '../../listener/client-listener.ts';
import type { NodeNetwork } from '../../listener/node-network.ts';
import type { Log } from '../../logging/log.ts';
import type { Inquirer } from '../../members/inquirer.ts';
import type { InquiryDesk } from '../../members/inquiry-desk.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import type { Notices } from '../channel/notices.ts';
import type { LastEvents } from '../sampling/last-events.ts';
import type { Monitor } from '../sampling/monitor.ts';
import type { CommitPoint } from './commit-point.ts';
import type { VisitorAccess } from './visitor-access.ts';

/** The server and its admin thread, as the answers to queries see them. */
export interface AdminContext extends ServerParts {
  readonly monitor: Monitor;
  readonly access: VisitorAccess;
  readonly commits: CommitPoint;
  /** Sends a notice to the admin thread. Returns false if no thread runs. */
  readonly notify: <Name extends keyof Notices>(name: Name, payload: Notices[Name]) => boolean;
  /** Adds a listener for the end of each thread. The next thread knows nothing of its requests. */
  readonly onThreadExit: (listener: () => void) => void;
  /** Adds a listener for the end of the recovery, each change of the role, and the stop. */
  readonly onStateChange: (listener: () => void) => void;
  /** Adds a listener for the stop of the server. It can still send notices. */
  readonly onClose: (listener: () => void) => void;
}

/** The parts of a server that its admin server uses. */
export interface ServerParts {
  readonly config: ServerConfig;
  readonly replica: Replica;
  readonly view: ReplicaView;
  readonly words: WordContext;
  readonly inquirer: Inquirer;
  readonly desk: InquiryDesk;
  readonly events: LastEvents;
  readonly listener: ClientListener;
  readonly network: NodeNetwork;
  /** Number of file descriptors that the connections of each HTTP port may use. */
  readonly portDescriptors: number;
  /** See `waitOf`. */
  readonly wait?: () => MemberFacts['wait'] | null;
  /** Since 1970. It tells this run of the server from earlier ones. */
  readonly startTimeMs: number;
  /** Its timers end with the server. */
  readonly clock: Clock;
  readonly log: Log;
  /** Has the replica write and send at the end of this turn. Call it after passing it input. */
  readonly endTurn: () => void;
  /** Collects garbage if the memory is short. Call it after work that ends no turn. */
  readonly checkMemory: () => void;
  /** Closes the replica and its ports for good. The admin server and the locks stay. */
  readonly stopServing: () => Promise<void>;
  /** Asks the owner of the server to close it and to start a new one. */
  readonly restart: () => void;
}
