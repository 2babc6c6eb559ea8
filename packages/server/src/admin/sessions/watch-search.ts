import type { Watch } from '@meerkat/api';
import { type ClientConnection, ConnectionPhase, type Replica } from '@meerkat/engine';
import { formatLong, parentOf, utf8, WatcherType } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import { findSession } from './session-facts.ts';

/** Returns a page of the watches of this member's clients, on paths that the visitor can read. */
export function* searchWatches(
  { replica, access }: AdminContext,
  visitor: Visitor,
  search: WatchSearch,
): Sliced<{ total: number; watches: Watch[] }> {
  access.requireAdmitted(visitor);
  const watches: Watch[] = [];
  let total = 0;
  let lengthLeft: number = adminLimits.listedPathBytesMax;
  const candidates =
    search.path === undefined ? ofSession(replica, search.session) : ofPath(replica, search.path);
  for (const candidate of candidates) {
    for (const watch of candidate === null ? [] : watchesOf(replica, candidate)) {
      if (
        watch.session !== (search.session ?? watch.session) ||
        !access.maySeeZnode(visitor, watch.path, search.path === undefined ? '/' : watch.path)
      )
        continue;
      if (total++ < search.offset || watches.length === search.limit || lengthLeft <= 0) continue;
      watches.push(watch);
      lengthLeft -= watch.path.length;
    }
    yield;
  }
  return { total, watches };
}

/** The watches of a session, those that a change of a path fires, or those that are both. */
export interface WatchSearch {
  readonly path: string | undefined;
  readonly session: string | undefined;
  readonly offset: number;
  readonly limit: number;
}

/** An entry of a watch table, and the kinds of watches that are of interest in it. */
interface Candidate {
  readonly connection: ClientConnection;
  readonly path: string;
  readonly kinds: readonly Watch['kind'][];
}

function* ofSession(replica: Replica, id: string | undefined): Generator<Candidate> {
  const session = id === undefined ? undefined : findSession(replica, id);
  const connection = session && replica.intake.connections.bySession(session);
  if (connection === undefined) return;
  for (const { table, kinds } of tables) {
    for (const path of replica.state.watches.table(table).pathsOf(connection.slot)) {
      yield { connection, path, kinds };
    }
  }
}

/** Includes the recursive watches of ancestors. Null is a step without a result. */
function* ofPath({ state, intake }: Replica, path: string): Generator<Candidate | null> {
  function* at(path: string, table: 'data' | 'children', kinds: Candidate['kinds']) {
    const bytes = utf8(path);
    for (const slot of state.watches.table(table).watchersAt(bytes, 0, bytes.length)) {
      const connection = intake.connections.bySlot(slot);
      if (connection !== null) yield { connection, path, kinds };
    }
    yield null;
  }
  for (const { table, kinds } of tables) yield* at(path, table, kinds);
  for (let child = path; child !== '/'; child = parentOf(child)) {
    yield* at(parentOf(child), 'data', ['recursive']);
  }
}

function watchesOf({ state }: Replica, { connection, path, kinds }: Candidate): Watch[] {
  const { session, phase, slot, address } = connection;
  // The slot of a closed connection is used again.
  if (session === null || phase === ConnectionPhase.closed) return [];
  const bytes = utf8(path);
  return kinds
    .filter((kind) => state.watches.has(slot, bytes, 0, bytes.length, watcherTypes[kind]))
    .map((kind) => ({ path, kind, session: formatLong(session.idHi, session.idLo), address }));
}

/** A persistent watch is in both tables, and is listed once. */
const tables = [
  { table: 'data', kinds: ['data', 'persistent', 'recursive'] },
  { table: 'children', kinds: ['children'] },
] as const;

const watcherTypes = { ...WatcherType, recursive: WatcherType.persistentRecursive };
