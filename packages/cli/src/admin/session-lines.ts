import type {
  AnySession,
  Cost,
  EndedSession,
  EndedSessionList,
  Session,
  SessionList,
  UnlistedMember,
} from '@meerkat/api';
import {
  bytesText,
  countText,
  elapsedText,
  endedByText,
  endpointText,
  explainSession,
  explainSessionEnd,
  explainUnlistedMember,
  hiddenPathsText,
  latencyText,
  localWording,
  percentText,
  sessionLimitText,
  sessionStateText,
  sessionsSummary,
} from '@meerkat/api/text';
import { printable } from '../base/terminal/printable.ts';
import { joinBlocks, proseLines } from '../base/terminal/prose.ts';
import { type Cell, type Column, type Display, tableLines } from '../base/terminal/table.ts';

/** Returns a headline and a table of open sessions. */
export function sessionLines(list: SessionList, display: Display): string[] {
  return joinBlocks(
    [display.style('bold', sessionsSummary(list.total, false, 'en'))],
    sessionTable(list.sessions, display),
    omittedLines(list.total - list.sessions.length, display),
    unlistedLines(list.unlistedMembers, display),
    hiddenLines(list, display),
  );
}

/** Returns a row for each open session. */
export function sessionTable(sessions: readonly Session[], display: Display): string[] {
  const limits = sessions.some(({ limit }) => limit) ? [limitColumn] : [];
  return tableLines([...clientColumns, ...limits, ...openColumns], sessions, display);
}

/** Returns a headline and a table of ended sessions. */
export function endedSessionLines(list: EndedSessionList, display: Display): string[] {
  return joinBlocks(
    [display.style('bold', sessionsSummary(list.total, true, 'en'))],
    tableLines([...clientColumns, ...endedColumns(list.nowMs)], list.sessions, display),
    omittedLines(list.total - list.sessions.length, display),
    hiddenLines(list, display),
  );
}

/** Returns the explanation of one session, its numbers and its ephemerals. */
export function sessionDetailLines(session: AnySession, nowMs: number, display: Display): string[] {
  const isEnded = session.state === 'ended';
  const { paths, ephemerals } = isEnded ? session.deleted : session;
  const explanation = isEnded
    ? explainSessionEnd(session, localWording('en', nowMs))
    : explainSession(session, 'en');
  const fields = isEnded
    ? fieldLines([...clientColumns, ...endedColumns(nowMs)], session, display)
    : fieldLines([...clientColumns, limitColumn, ...openColumns], session, display);
  const title = isEnded ? 'DELETED EPHEMERALS' : 'EPHEMERALS';
  return joinBlocks(proseLines(explanation, display, 'bold'), fields, [
    ...tableLines([{ title, cell: (path) => path }], paths, display),
    ...omittedLines(ephemerals - paths.length, display),
  ]);
}

/** Returns a sentence for each member whose clients are not known. */
export function unlistedLines(members: readonly UnlistedMember[], display: Display): string[] {
  return members.flatMap((member) =>
    proseLines(explainUnlistedMember(member, 'en'), display, 'dim'),
  );
}

/** Returns a note if a list leaves out znodes because of the identity of the command. */
export function hiddenLines({ hidesPaths }: { hidesPaths?: boolean }, display: Display): string[] {
  return hidesPaths === true ? proseLines(hiddenPathsText('en'), display, 'dim') : [];
}

/** Returns a line that counts the rows that a table lacks; none for 0. */
export function omittedLines(count: number, { style }: Display): string[] {
  return count > 0 ? [style('dim', `${countText(count)} not shown.`)] : [];
}

/** Returns the time since a client was heard, or its state if that says more. */
export function heardCell({ state, silentMs }: Pick<Session, 'state' | 'silentMs'>): Cell {
  if (state === 'disconnected') return [sessionStateText(state, 'en'), 'red'];
  if (silentMs === null) return [sessionStateText(state, 'en'), 'dim'];
  return `${elapsedText(silentMs, 'en')} ago`;
}

/** Formats a number per second. */
export function rateText(rate: number): string {
  return rate < 10 ? rate.toFixed(1) : countText(rate);
}

/** Returns the timeout of a session. */
export function timeoutCell({ timeoutMs }: { timeoutMs: number | null }): Cell {
  return timeoutMs === null ? null : elapsedText(timeoutMs, 'en');
}

/** Returns the known cells of one row below each other. */
function fieldLines<Row>(columns: readonly Column<Row>[], row: Row, { style }: Display): string[] {
  return columns.flatMap((column) => {
    const cell = column.cell(row);
    if (cell === null) return [];
    return (
      style('dim', column.title.padEnd(12)) + printable(typeof cell === 'string' ? cell : cell[0])
    );
  });
}

function numberColumn<Row>(
  title: string,
  value: (row: Row) => number | null,
  format: (value: number) => string = countText,
): Column<Row> {
  const cell = (row: Row): Cell => {
    const known = value(row);
    return known === null ? null : format(known);
  };
  return { title, isNumber: true, cell };
}

const clientColumns: Column<Session | EndedSession>[] = [
  { title: 'SESSION', cell: ({ id }) => id },
  { title: 'CLIENT', cell: endpointText },
];

const optionalColumns: Column<Session | EndedSession>[] = [
  { title: 'MEMBER', isOptional: true, cell: ({ memberId }) => memberId },
  { title: 'USER', isOptional: true, cell: ({ users }) => users.join(',') || null },
  { title: 'TIMEOUT', isOptional: true, isNumber: true, cell: timeoutCell },
];

const limitColumn: Column<Session> = {
  title: 'LIMIT',
  cell: ({ limit }) => (limit ? [sessionLimitText(limit, 'en'), 'yellow'] : null),
};

const openColumns: Column<Session>[] = [
  numberColumn('REQ/S', ({ requestsPerSecond }) => requestsPerSecond, rateText),
  numberColumn('LATENCY', ({ latencyMs }) => latencyMs, latencyText),
  numberColumn('EPHEMERALS', ({ ephemerals }) => ephemerals),
  numberColumn('WATCHES', ({ watches }) => watches),
  { title: 'LAST HEARD', isOptional: true, cell: heardCell },
  ...optionalColumns,
  costColumn('BYTES/S', 'bytesPerSecond', bytesText),
  costColumn('TIME', 'timeMsPerSecond', (ms) => percentText(ms / 1000)),
  costColumn('WAITS', 'waitMsPerSecond', (ms) => percentText(ms / 1000)),
  costColumn('UNREAD', 'unreadBytes', bytesText),
];

function costColumn(
  title: string,
  field: keyof Session & keyof Cost,
  format: (value: number) => string,
): Column<Session> {
  return { ...numberColumn<Session>(title, (row) => row[field] ?? null, format), isOptional: true };
}

function endedColumns(nowMs: number): Column<EndedSession>[] {
  const wording = localWording('en', nowMs);
  const tones = { client: 'dim', timeout: 'red', operator: 'yellow' } as const;
  return [
    { title: 'ENDED', cell: ({ endedAtMs }) => wording.time(endedAtMs) },
    { title: 'CAUSE', cell: (end) => [endedByText(end, 'en'), tones[end.endedBy]] },
    numberColumn(
      'SILENT',
      ({ silentMs }) => silentMs,
      (ms) => elapsedText(ms, 'en'),
    ),
    numberColumn('DELETED', ({ deleted }) => deleted.ephemerals),
    ...optionalColumns,
  ];
}
