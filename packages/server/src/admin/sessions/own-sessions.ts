import { apiLimits } from '@meerkat/api/locks';
import { type NodeId, operationName, type Session } from '@meerkat/engine';
import { formatLong, isInSubtree } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced, SlicedParts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import type { SampledSession } from './queries.ts';
import { findSession, learnerIdOf, ownMemberId, silentMsOf } from './session-facts.ts';
import type { SessionRecorder } from './session-recorder.ts';

/** See `SessionQueries`. */
export function* openSessions(
  context: AdminContext,
  recorder: SessionRecorder,
): SlicedParts<SampledSession[]> {
  const part: SampledSession[] = [];
  for (const session of context.replica.state.sessions.all()) {
    if (session.committed || session.isLocal) part.push(sample(context, recorder, session));
    if (part.length === adminLimits.sessionPartMax) yield part.splice(0);
  }
  yield part;
}

/** See `SessionQueries`. */
export function* ephemeralOwners(
  context: AdminContext,
  visitor: Visitor,
  path: string,
): Sliced<Set<string>> {
  const { tree } = context.replica.state;
  const owners = new Set<string>();
  for (const { hi, lo } of tree.ephemerals.sessions()) {
    for (const node of tree.ephemerals.of(hi, lo)) {
      yield;
      if (!tree.znodes.isEphemeralOf(node, hi, lo) || !isVisible(context, visitor, node)) continue;
      if (!isInSubtree(tree.znodes.pathOf(node), path)) continue;
      owners.add(formatLong(hi, lo));
      break;
    }
  }
  return owners;
}

/** See `SessionQueries`. */
export function* ephemeralPaths(
  context: AdminContext,
  visitor: Visitor,
  id: string,
): Sliced<string[]> {
  const { tree } = context.replica.state;
  const session = findSession(context.replica, id);
  if (session === undefined) return [];
  const { idHi, idLo } = session;
  const paths: string[] = [];
  let bytesLeft: number = adminLimits.listedPathBytesMax;
  for (const node of tree.ephemerals.of(idHi, idLo)) {
    yield;
    if (!tree.znodes.isEphemeralOf(node, idHi, idLo) || !isVisible(context, visitor, node))
      continue;
    paths.push(tree.znodes.pathOf(node));
    bytesLeft -= tree.znodes.pathLength(node);
    if (paths.length === apiLimits.listedPathsMax || bytesLeft <= 0) break;
  }
  return paths;
}

/** A client learns the name of a znode from its parent, so both have to be readable. */
function isVisible({ access, replica }: AdminContext, visitor: Visitor, node: NodeId): boolean {
  const parent = replica.state.tree.znodes.parentOf(node);
  return (
    access.commits.isTreeCommitted &&
    access.mayReadNode(visitor, node) &&
    access.mayReadNode(visitor, parent)
  );
}

function sample(
  { replica, clock }: AdminContext,
  recorder: SessionRecorder,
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
  return {
    ...unconnected,
    state: 'connected',
    memberId: ownMemberId(replica),
    connectedAtMs: Math.round(clock.wallMs() - (nowMs - connection.openedMs)),
    lastOperation: stats.lastType === null ? null : operationName(stats.lastType),
    received: stats.received,
    latencyMs: stats.answered === 0 ? null : stats.totalLatencyMs / stats.answered,
    outstandingRequests: connection.pendingWrites + connection.deferredCount,
    watches: replica.state.watches.watchCountOf(connection.slot),
  };
}
