import { formatLong } from '@meerkat/protocol';
import { Phase } from '../listener/client-connection.ts';
import { type PathFilter, pathMasker } from './hidden-paths.ts';
import type { ExpiringSessions, ServerView, SessionIdView, TrackedSession } from './server-view.ts';
import { peerText } from './status-words.ts';
import { type Word, type WordContext, whenServing } from './word-context.ts';

const none: PathFilter = () => false;

/** `wchs`: the numbers of connections, paths and watches. */
export const wchs: Word = whenServing(({ view }) => {
  const { connections, paths, watches } = view.watchTotals();
  return `${connections} connections watching ${paths} paths\nTotal watches:${watches}\n`;
});

/** `wchc`: the watched paths of each session. */
export const wchc: Word = whenServing(function* ({ view }, _port, maySee = none) {
  yield* tree(view.watchesBySession(), sessionText, pathMasker(maySee));
  yield '\n';
});

/** `wchp`: the watching sessions of each path. */
export const wchp: Word = whenServing(function* ({ view }, _port, maySee = none) {
  yield* tree(view.watchesByPath(), pathMasker(maySee), sessionText);
  yield '\n';
});

/** `dump`: sessions by their expiry, and their ephemerals. */
export const dump: Word = whenServing(function* (context, _port, maySee = none) {
  const { view } = context;
  yield 'SessionTracker dump:\n';
  yield* trackedSessions(context);
  yield 'ephemeral nodes dump:\n';
  yield `Sessions with Ephemerals (${view.sessionsWithEphemerals}):\n`;
  yield* tree(view.ephemerals(), (id) => `${sessionText(id)}:`, pathMasker(maySee));
  yield 'Connections dump:\n';
  yield* connectionSets(context);
});

/**
 * A learner knows the expiry of its local sessions only, and lists the global ones without it
 * (`LearnerSessionTracker.dumpSessions`).
 */
function* trackedSessions({ view, config }: WordContext): Iterable<string> {
  const hasLocal = config.replica.ensemble?.localSessionsEnabled === true;
  const ownsSessions = view.state === 'standalone' || view.state === 'leader';
  if (hasLocal) {
    yield 'Local ';
    yield* sessionSets(view, (session) => session.isLocal);
  }
  if (ownsSessions) {
    if (hasLocal) yield 'Global ';
    yield* sessionSets(view, (session) => !session.isLocal);
    return;
  }
  const sessions = [...view.sessions()].filter((session) => !session.isLocal);
  yield `Global Sessions(${sessions.length}):\n`;
  for (const session of sessions.sort((a, b) => a.hi - b.hi || (a.lo >>> 0) - (b.lo >>> 0))) {
    yield `${sessionText(session)}\t${session.timeoutMs}ms\n`;
  }
}

function* sessionSets(
  view: ServerView,
  isWanted: (session: TrackedSession) => boolean,
): Iterable<string> {
  const sets: ExpiringSessions[] = [];
  for (const { expiresWallMs, sessions } of view.sessionsByExpiry()) {
    const wanted = sessions.filter(isWanted);
    if (wanted.length > 0) sets.push({ expiresWallMs, sessions: wanted });
  }
  const count = sets.reduce((sum, { sessions }) => sum + sessions.length, 0);
  yield `Session Sets (${sets.length})/(${count}):\n`;
  for (const { expiresWallMs, sessions } of sets) {
    yield `${sessions.length} expire at ${javaDate(expiresWallMs)}:\n`;
    for (const id of sessions) yield `\t${sessionText(id)}\n`;
  }
}

/** Connections by the expiry of their sessions. Those without a session come last. */
function* connectionSets({ view, connections }: WordContext): Iterable<string> {
  const expiryOf = new Map<string, number>();
  for (const { expiresWallMs, sessions } of view.sessionsByExpiry()) {
    for (const id of sessions) {
      expiryOf.set(sessionText(id), expiresWallMs);
      yield '';
    }
  }
  const sets = new Map<number, string[]>();
  for (const connection of connections().values()) {
    if (connection.phase === Phase.closing) continue;
    const session = view.connectionStatistics(connection.id)?.session ?? null;
    const id = session === null ? '0x0' : sessionText(session.id);
    const expires = expiryOf.get(id) ?? Number.POSITIVE_INFINITY;
    const lines = sets.get(expires) ?? [];
    lines.push(`\tip: ${peerText(connection)} sessionId: ${id}\n`);
    sets.set(expires, lines);
    yield '';
  }
  const sorted = [...sets].sort(([a], [b]) => a - b);
  const count = sorted.reduce((sum, [, lines]) => sum + lines.length, 0);
  yield `Connections Sets (${sorted.length})/(${count}):\n`;
  for (const [expires, lines] of sorted) {
    const when = Number.isFinite(expires) ? javaDate(expires) : 'the end of their handshake';
    yield `${lines.length} expire at ${when}:\n`;
    yield* lines;
  }
}

function* tree<Head, Leaf>(
  entries: Iterable<readonly [Head, Iterable<Leaf>]>,
  headText: (head: Head) => string,
  leafText: (leaf: Leaf) => string,
): Iterable<string> {
  for (const [head, leaves] of entries) {
    yield `${headText(head)}\n`;
    for (const leaf of leaves) yield `\t${leafText(leaf)}\n`;
  }
}

function sessionText({ hi, lo }: SessionIdView): string {
  return formatLong(hi, lo);
}

/** Formats a time like `java.util.Date`, in UTC: `Fri Nov 20 19:35:24 UTC 2026`. */
export function javaDate(wallMs: number): string {
  const [day = '', date, month, year, time] = new Date(wallMs).toUTCString().split(/,? /);
  return `${day} ${month} ${date} ${time} UTC ${year}`;
}
