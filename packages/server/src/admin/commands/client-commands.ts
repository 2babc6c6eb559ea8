/** The commands about connections, sessions and watches. Their lists are read in steps. */

import type { PortKind } from '../../configuration/settings/server-config.ts';
import { pathMasker } from '../../four-letter-words/hidden-paths.ts';
import type { SessionIdView, SessionStatistics } from '../../four-letter-words/server-view.ts';
import { interestOps } from '../../four-letter-words/status-words.ts';
import { formatAddress } from '../../listener/listening-socket.ts';
import type { AdminContext } from '../access/admin-context.ts';
import { Entries, type JsonObject } from '../base/jackson.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Command } from './command.ts';

/** `connections`, and the end of `stats`. */
export function connections({ words, view }: AdminContext, form: 'brief' | 'full'): JsonObject {
  function* list(port: PortKind): Iterable<JsonObject> {
    for (const connection of words.connections().values()) {
      if (connection.portKind !== port) continue;
      const known = view.connectionStatistics(connection.id);
      const session = form === 'full' ? known?.session : null;
      yield {
        remote_socket_address: formatAddress({ host: connection.address, port: connection.port }),
        interest_ops: interestOps(connection, known),
        outstanding_requests: known?.outstandingRequests ?? 0,
        packets_received: known?.packetsReceived ?? 0,
        packets_sent: known?.packetsSent ?? 0,
        ...(session && sessionFields(session)),
      };
    }
  }
  return { connections: list('client'), secure_connections: list('secureClient') };
}

/** `dump`. A learner does not know when sessions expire. */
export const dump: Command = ({ view, access }, { visitor }) => {
  access.requireUnconfined(visitor);
  const ownsSessions = view.state === 'standalone' || view.state === 'leader';
  const sets = ownsSessions
    ? [...view.sessionsByExpiry()].filter((set) => set.sessions.length > 0)
    : [];
  return {
    expiry_time_to_session_ids: new Entries(
      map(sets, (set) => [set.expiresWallMs, map(set.sessions, idOf)]),
    ),
    session_id_to_ephemeral_paths: bySession(view.ephemerals(), maskerOf(access, visitor)),
  };
};

/** `watches`. */
export const watches: Command = ({ view, access }, { visitor }) => {
  access.requireUnconfined(visitor);
  return {
    session_id_to_watched_paths: bySession(view.watchesBySession(), maskerOf(access, visitor)),
  };
};

/** `watches_by_path`. */
export const watchesByPath: Command = ({ view, access }, { visitor }) => {
  access.requireUnconfined(visitor);
  const paths = view.watchesByPath();
  const mask = maskerOf(access, visitor);
  return {
    path_to_session_ids: new Entries(map(paths, ([path, ids]) => [mask(path), map(ids, idOf)])),
  };
};

/** `watch_summary`. */
export const watchSummary: Command = ({ view }) => {
  const totals = view.watchTotals();
  return {
    num_connections: totals.connections,
    num_paths: totals.paths,
    num_total_watches: totals.watches,
  };
};

/** Closes a random share of the connections, and returns their number. The sessions stay. */
export function* shedConnections(context: AdminContext, percentage: number): Sliced<number> {
  const ids = [...context.words.connections().keys()];
  const count = Math.round((ids.length * percentage) / 100);
  context.log.info('closing connections because of shed_connections', { count, percentage });
  let missing = count;
  for (const [index, id] of ids.entries()) {
    if (Math.random() * (ids.length - index) >= missing) continue;
    missing--;
    context.network.close(id);
    yield;
  }
  return count;
}

function sessionFields(session: SessionStatistics): JsonObject {
  return {
    session_id: idOf(session.id),
    last_operation: session.lastOperation,
    established: session.establishedWallMs,
    session_timeout: session.timeoutMs,
    last_cxid: session.lastCxid,
    last_zxid: session.lastZxid,
    last_response_time: Math.floor(session.lastResponseMs),
    last_latency: session.lastLatencyMs,
    min_latency: session.minLatencyMs,
    avg_latency: Math.floor(session.avgLatencyMs),
    max_latency: session.maxLatencyMs,
  };
}

function maskerOf(access: AdminContext['access'], visitor: Visitor): (path: string) => string {
  return pathMasker((path) => access.maySeePath(visitor, path));
}

function bySession(
  sessions: Iterable<readonly [SessionIdView, Iterable<string>]>,
  mask: (path: string) => string,
): Entries {
  return new Entries(map(sessions, ([id, paths]) => [idOf(id), map(paths, mask)]));
}

/** A session id as Java's signed number. */
function idOf({ hi, lo }: SessionIdView): bigint {
  return (BigInt(hi | 0) << 32n) | BigInt(lo >>> 0);
}

function* map<From, To>(items: Iterable<From>, convert: (item: From) => To): Iterable<To> {
  for (const item of items) yield convert(item);
}
