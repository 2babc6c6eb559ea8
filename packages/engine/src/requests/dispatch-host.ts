import type { RequiredIdentity } from '../authentication/required-identity.ts';
import type { SaslRequests } from '../authentication/sasl-requests.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import type { ServerCounters } from '../base/server-counters.ts';
import type { TurnClock } from '../base/turn-clock.ts';
import type { ClientConnection } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import type { FairService } from '../connections/fair-service.ts';
import type { TouchedSessions } from '../connections/touched-sessions.ts';
import type { TurnBudget } from '../connections/turn-budget.ts';
import type { UnsentReplies } from '../connections/unsent-replies.ts';
import type { WaitingConnections } from '../connections/waiting-connections.ts';
import type { ReplyWriter } from './reply-writer.ts';
import type { RuleEnforcement } from './rule-enforcement.ts';
import type { WaitingRequests } from './waiting-requests.ts';
import type { WriteRoute } from './writes/write-route.ts';

/** Services of `ClientIntake` that the dispatchers use. */
export interface DispatchHost {
  readonly sasl: SaslRequests;
  readonly requiredIdentity: RequiredIdentity;
  readonly replies: ReplyWriter;
  readonly counters: ServerCounters;
  readonly clock: TurnClock;
  readonly connections: ConnectionTable;
  readonly turn: TurnBudget;
  readonly queues: WaitingConnections;
  readonly unsent: UnsentReplies;
  readonly fairService: FairService;
  readonly ruleEnforcement: RuleEnforcement;
  readonly costObserver: CostObserver | null;
  /** Whether the open connections are held through an election. */
  readonly isHolding: boolean;
  /** Sessions to report to the leader. */
  readonly touchedSessions: TouchedSessions;
  /** Reports a client's behaviour that deserves a log line, once per kind. */
  notice(kind: string, connection: ClientConnection, detail: string): void;
  /** Whether the lease of this member still covers a connection. If not, it is closed. */
  checkLease(connection: ClientConnection): boolean;
  /** Closes a connection after sending its pending replies. */
  close(connection: ClientConnection): void;
  /** Closes a connection without an answer, counts it, and reports the reason once. */
  refuse(connection: ClientConnection, kind: string, detail: string, limit?: ReachedLimit): void;
}

/** Receives the cost of each request, and that of each large answer. */
export interface CostObserver {
  /**
   * @param request valid during the call, and must not be changed
   * @param requests 1 for the request itself, 0 for its answer
   */
  onCost(request: ClientRequest, requests: number, units: number, bytes: number): void;
  /** A connection has ended, so its counters are final. */
  onClosed(connection: ClientConnection): void;
}

/** The two queues that keep the requests of a connection in order. */
export interface RequestOrder {
  /** Writes whose transactions are not applied yet. */
  readonly pipeline: WriteRoute;
  /** Requests that have not run yet. */
  readonly waiting: WaitingRequests;
  /** Whether a request is a read that has to be linearizable. */
  isLinearizable(request: ClientRequest): boolean;
  /** Whether it also has to wait for a round. */
  needsRound(request: ClientRequest): boolean;
}
