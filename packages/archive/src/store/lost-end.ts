/** Finds the history that a store still shows after it has lost the objects to restore it. */
import { asZxid, epochOf, formatZxid, shellWord, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { leadingNumber, numberName, zxidOfKey } from './layout.ts';
import type { Line } from './line.ts';
import { markedZxid } from './stored-authors.ts';

/**
 * Returns the reason why the newest range of a line cannot be restored. An earlier range or line
 * must not pass for the end of the backup then. Returns null also for a line that has not begun.
 */
export async function lostEndOf(line: Line): Promise<string | null> {
  // In this order, a range that begins meanwhile does not look like one that has lost objects.
  const loggedNumber = await lastLoggedRange(line, 0);
  const hasBegun = await line.hasBegun();
  const chains = await line.chains();
  const number = Math.max(loggedNumber, chains.at(-1)?.number ?? 0, hasBegun ? 1 : 0);
  if (number <= ((await line.ranges()).at(-1)?.chain.number ?? 0)) return lostSegments(line);
  const chain = chains.find((each) => each.number === number);
  if (chain === undefined) return `${line.rangeKey(number)} is missing`;
  if (!(await line.fullBackups()).some(({ zxid }) => zxid >= chain.baseZxid)) {
    return `range ${number} has begun, but its full backup is missing`;
  }
  return loggedNumber < number ? null : `the logs of range ${number} end within its full backup`;
}

/** Returns the error for a result of `lostEndOf`. */
export function lostEndError(line: Line, reason: string): ArchiveError {
  return new ArchiveError(
    `The end of ${line.address} cannot be restored: ${reason}. Replace the objects with copies. ` +
      'If the ensemble runs and `meerkat backup now <zoo.cfg>` does not repair it, begin a new backup with ' +
      '`meerkat backup init <zoo.cfg> --new-timeline`. ' +
      `For an earlier state, pass the address of a timeline, such as ${shellWord(line.address)}, instead of the store.`,
  );
}

/** @throws ArchiveError when the newest range of a line cannot be restored */
export async function requireEnd(line: Line): Promise<void> {
  const reason = await lostEndOf(line);
  if (reason !== null) throw lostEndError(line, reason);
}

/** Returns the highest epoch in the name and the keys of a line, whether it is usable or not. */
export async function shownEpoch(line: Line): Promise<number> {
  return Math.max(restoreEpochOf(line), epochOf(await highestKeyZxid(line)));
}

/** Returns the epoch in the name of a restore; 0 for any other line. */
export function restoreEpochOf({ origin }: Line): number {
  return Number(/^r(\d+)$/.exec(origin.name ?? '')?.[1] ?? 0);
}

/** Returns the highest zxid in the keys of a line, without reading an object. */
export async function highestKeyZxid(line: Line): Promise<Zxid> {
  let zxid = 0;
  for await (const key of line.objects.store.list(line.prefix))
    zxid = Math.max(zxid, zxidOfKey(key) ?? 0);
  return asZxid(zxid);
}

/** Notes about authors and the results of drills show how far the logs of a line once went. */
async function lostSegments(line: Line): Promise<string | null> {
  const drilled = (await line.fullBackups()).findLast((backup) => backup.drilled);
  const shownZxid = Math.max(await markedZxid(line), drilled?.zxid ?? 0);
  let endZxid = 0;
  for (const chain of (await line.chains()).reverse()) {
    endZxid = Math.max(endZxid, (await chain.end()).zxid);
    if (endZxid >= shownZxid) return null;
  }
  if (endZxid >= shownZxid) return null;
  return `its logs end at ${formatZxid(endZxid)}, but once went on to ${formatZxid(shownZxid)}`;
}

/** Looks at one key of each range, and skips the others. */
async function lastLoggedRange(line: Line, afterNumber: number): Promise<number> {
  const folder = `${line.prefix}logs/`;
  for await (const key of line.objects.store.list(
    folder,
    `${folder}${numberName(afterNumber)}/~`,
  )) {
    const number = leadingNumber(key.slice(folder.length)) ?? 0;
    if (number > afterNumber) return lastLoggedRange(line, number);
  }
  return afterNumber;
}
