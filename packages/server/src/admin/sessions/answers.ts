import type { Watch } from '@meerkat/api';
import { apiLimits } from '@meerkat/api/locks';
import { type ClientConnection, type NodeId, operationName, type Session } from '@meerkat/engine';
import { formatLong, isInSubtree } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced, SlicedParts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import type { ConnectionRates, SampledSession } from '../inquiries/questions.ts';
import { closeSession } from './close-session.ts';
import { findSession, learnerIdOf, ownMemberId, silentMsOf, totalsOf } from './session-facts.ts';
import { SessionRecorder } from './session-recorder.ts';
import { searchWatches, type WatchSearch } from './watch-search.ts';

/** Answers the queries about sessions and their watches. Ids are in the form of `formatLong`. */
export class SessionAnswers {
  readonly #context: AdminContext;
  readonly #recorder: SessionRecorder;
  readonly #meter: ConnectionMeter;

  constructor(context: AdminContext, meter: ConnectionMeter) {
    const recorder = new SessionRecorder(context);
    this.#context = context;
    this.#recorder = recorder;
    this.#meter = meter;
    context.monitor.addNumbers(() =>
      Object.fromEntries(
        Object.entries(recorder.endedCounts).map(([by, count]) => [
          `meerkat_sessions_ended_total{by="${by}"}`,
          count,
        ]),
      ),
    );
    recorder.onEnded(({ id, endedBy }) => {
      if (endedBy === 'timeout') context.events.add('sessionExpired', { session: id });
    });
    context.onClose(() => recorder.flush());
  }

  /** Fails unless the client ports would admit the visitor. */
  admitToSessions(visitor: Visitor): void {
    this.#context.access.requireAdmitted(visitor);
  }

  /** Sends the notice `sessionEvents` now. */
  flushSessionEvents(): void {
    this.#recorder.flush();
  }

  /** The time since the start of this member. Its evidence about sessions is not older. */
  uptimeMs(): number {
    return this.#context.clock.monotonicMs() - this.#recorder.startedMs;
  }

  sessionSettings(): SessionSettings {
    const { replica, words } = this.#context;
    return {
      hasSecurePort: words.portOf('secureClient') !== null,
      hasLocalSessions: replica.config.ensemble?.localSessionsEnabled === true,
      logsClosedPaths: replica.config.closeSessionTxnEnabled,
    };
  }

  /** All sessions. Those without a connection to this member have the state `unknown`. */
  *openSessions(): SlicedParts<SampledSession[]> {
    const part: SampledSession[] = [];
    for (const session of this.#context.replica.state.sessions.all()) {
      if (session.committed || session.isLocal)
        part.push(sample(this.#context, this.#recorder, this.#meter, session));
      if (part.length === adminLimits.sessionPartMax) yield part.splice(0);
    }
    yield part;
  }

  /** The sessions that own a readable ephemeral in a subtree. */
  *ephemeralOwners(visitor: Visitor, path: string): Sliced<ReadonlySet<string>> {
    const { tree } = this.#context.replica.state;
    const owners = new Set<string>();
    for (const { hi, lo } of tree.ephemerals.sessions()) {
      for (const node of tree.ephemerals.of(hi, lo)) {
        yield;
        if (!tree.znodes.isEphemeralOf(node, hi, lo)) continue;
        if (!isInSubtree(tree.znodes.pathOf(node), path)) continue;
        if (!this.#isVisible(visitor, node, path)) continue;
        owners.add(formatLong(hi, lo));
        break;
      }
    }
    return owners;
  }

  /** The first readable ephemerals of a session. */
  *ephemeralPaths(visitor: Visitor, id: string): Sliced<string[]> {
    const { tree } = this.#context.replica.state;
    const session = findSession(this.#context.replica, id);
    if (session === undefined) return [];
    const { idHi, idLo } = session;
    const paths: string[] = [];
    let bytesLeft: number = adminLimits.listedPathBytesMax;
    for (const node of tree.ephemerals.of(idHi, idLo)) {
      yield;
      if (!tree.znodes.isEphemeralOf(node, idHi, idLo) || !this.#isVisible(visitor, node)) continue;
      paths.push(tree.znodes.pathOf(node));
      bytesLeft -= tree.znodes.pathLength(node);
      if (paths.length === apiLimits.listedPathsMax || bytesLeft <= 0) break;
    }
    return paths;
  }

  /** For each closeSession, those of its paths that the visitor may see. */
  *readableDeletions(
    visitor: Visitor,
    closings: readonly { zxid: number; paths: readonly string[] }[],
  ): Sliced<string[][]> {
    const { access } = this.#context;
    const readable: string[][] = [];
    for (const { zxid, paths } of closings) {
      readable.push(
        paths.filter((path) => access.visibility(visitor, path, zxid - 1) !== 'nothing'),
      );
      yield;
    }
    return readable;
  }

  /** Returns when the end is applied here; false if there is no such session. */
  closeSession(visitor: Visitor, id: string): Promise<boolean> {
    return closeSession(this.#context, this.#recorder, visitor, id);
  }

  watches(visitor: Visitor, search: WatchSearch): Sliced<{ total: number; watches: Watch[] }> {
    return searchWatches(this.#context, visitor, search);
  }

  #isVisible(visitor: Visitor, node: NodeId, named = '/'): boolean {
    const { access, replica } = this.#context;
    const path = replica.state.tree.znodes.pathOf(node);
    return access.commits.isTreeCommitted && access.maySeeZnode(visitor, path, named);
  }
}

/** Measures the rates of this member's connections. */
interface ConnectionMeter {
  ratesOfConnection(connection: ClientConnection): ConnectionRates & Pick<SampledSession, 'limit'>;
}

/** The settings that decide which conclusions are valid. All members should have the same. */
export interface SessionSettings {
  /** `cons` on the plain port does not list the clients of the secure port. */
  readonly hasSecurePort: boolean;
  readonly hasLocalSessions: boolean;
  /** Whether the log names the znodes that the end of a session deletes. */
  readonly logsClosedPaths: boolean;
}

function sample(
  { replica, clock, network }: AdminContext,
  recorder: SessionRecorder,
  meter: ConnectionMeter,
  session: Session,
): SampledSession {
  const nowMs = clock.monotonicMs();
  const unconnected: SampledSession = {
    id: formatLong(session.idHi, session.idLo),
    ...recorder.clientOf(session),
    state: 'unknown',
    memberId: learnerIdOf(session),
    timeoutMs: session.timeoutMs,
    connectedAtMs: null,
    silentMs: silentMsOf(replica, session, nowMs),
    lastOperation: null,
    received: null,
    latencyMs: null,
    outstandingRequests: null,
    ephemerals: replica.state.tree.ephemerals.countOf(session.idHi, session.idLo),
    watches: null,
  };
  const connection = replica.intake.connections.bySession(session);
  if (connection === undefined) return unconnected;
  const { stats } = connection;
  const { limitedMs: _, ...totals } = totalsOf(connection);
  return {
    ...unconnected,
    state: 'connected',
    memberId: ownMemberId(replica),
    connectedAtMs: Math.round(clock.wallMs() - (nowMs - connection.openedMs)),
    lastOperation: stats.lastType === null ? null : operationName(stats.lastType),
    ...totals,
    ...meter.ratesOfConnection(connection),
    unreadBytes: network.unsentBytes(connection.id),
    latencyMs: stats.answered === 0 ? null : stats.totalLatencyMs / stats.answered,
    outstandingRequests: connection.pendingWrites + connection.deferredCount,
    watches: replica.state.watches.watchCountOf(connection.slot),
  };
}
