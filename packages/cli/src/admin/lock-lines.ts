import type { Contender, Lock, LockList } from '@meerkat/api';
import {
  contenderText,
  explainLock,
  holdersText,
  localWording,
  lockKindText,
  locksSummary,
  lockWarnings,
  sinceText,
  waitingText,
} from '@meerkat/api/text';
import { joinBlocks, proseLines } from '../base/terminal/prose.ts';
import { type Column, type Display, tableLines } from '../base/terminal/table.ts';
import {
  heardCell,
  hiddenLines,
  omittedLines,
  timeoutCell,
  unlistedLines,
} from './session-lines.ts';

/** Returns a table of locks; or the queue of the only lock, if a `path` was asked for. */
export function lockLines(list: LockList, display: Display, path?: string): string[] {
  const { locks, nowMs } = list;
  const unlisted = unlistedLines(list.unlistedMembers, display);
  const hidden = hiddenLines(list, display);
  if (path !== undefined && list.total === 0) {
    return joinBlocks(proseLines(`No locks in ${path}.`, display), hidden);
  }
  if (path !== undefined && list.total === 1 && locks[0] !== undefined) {
    return joinBlocks(queueLines(locks[0], nowMs, display), unlisted);
  }
  const warnings = locks.flatMap((lock) =>
    lockWarnings(lock, 'en').flatMap((text) =>
      proseLines(`${lock.path}: ${text}`, display, 'yellow'),
    ),
  );
  return joinBlocks(
    proseLines(locksSummary(list, 'en'), display, 'bold'),
    lockTable(locks, nowMs, display),
    list.next === null ? [] : [display.style('dim', `Only the first ${locks.length} are shown.`)],
    warnings,
    unlisted,
    hidden,
  );
}

/** Returns a row for each lock. */
export function lockTable(locks: readonly Lock[], nowMs: number, display: Display): string[] {
  const wording = localWording('en', nowMs);
  const columns: Column<Lock>[] = [
    { title: 'PATH', cell: ({ path }) => path },
    { title: 'KIND', isOptional: true, cell: (lock) => lockKindText(lock, 'en') },
    { title: 'HOLDER', cell: (lock) => holdersText(lock, 'en') },
    {
      title: 'HELD SINCE',
      cell: ({ holders: [first] }) =>
        first === undefined ? null : sinceText(first, nowMs, wording),
    },
    {
      title: 'WAITING',
      cell: (lock) => [waitingText(lock, nowMs, 'en'), lock.waiterCount > 0 ? 'yellow' : 'dim'],
    },
  ];
  return tableLines(columns, locks, display);
}

function queueLines(lock: Lock, nowMs: number, display: Display): string[] {
  const wording = localWording('en', nowMs);
  const columns: Column<Contender>[] = [
    {
      title: 'STATE',
      cell(contender) {
        const mode = lock.kind === 'read-write' ? ` (${contender.mode})` : '';
        const holds = lock.holders.includes(contender);
        return holds ? [`holds${mode}`, 'green'] : [`waits${mode}`, 'yellow'];
      },
    },
    { title: 'CLIENT', cell: contenderText },
    { title: 'SESSION', cell: ({ session }) => session },
    { title: 'SINCE', cell: (contender) => sinceText(contender, nowMs, wording) },
    { title: 'TOKEN', isOptional: true, cell: ({ token }) => token },
    { title: 'LAST HEARD', isOptional: true, cell: heardCell },
    { title: 'TIMEOUT', isOptional: true, isNumber: true, cell: timeoutCell },
  ];
  const contenders = [...lock.holders, ...lock.waiters];
  return joinBlocks(
    [
      ...proseLines(`${lock.path}: ${lockKindText(lock, 'en')}`, display, 'bold'),
      ...proseLines(explainLock(lock, nowMs, wording), display),
    ],
    tableLines(columns, contenders, display),
    omittedLines(lock.holderCount + lock.waiterCount - contenders.length, display),
  );
}
