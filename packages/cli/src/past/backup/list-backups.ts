import { type FullBackup, type Line, type Range, returnDamage } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printJson, printLine } from '../../base/run-operation.ts';
import { timeText } from '../../base/time-text.ts';
import { openRepository } from '../open-repository.ts';
import { fullBackupLines } from './full-backup-lines.ts';

/** The options of `backup list`. */
export interface ListOptions {
  readonly store: string;
  readonly keyFile?: string;
  readonly json?: boolean;
}

/** Prints all lines of a store. */
export async function listBackups(options: ListOptions): Promise<void> {
  const repository = await openRepository(options.store, options.keyFile);
  await printLines(await repository.lines(), options);
}

/** Prints the ranges, the gaps and the full backups of some lines. */
export async function printLines(
  lines: readonly Line[],
  { json }: Pick<ListOptions, 'json'>,
): Promise<void> {
  const listed: ListedLine[] = [];
  for (const line of lines) {
    const ranges = await line.ranges().catch(returnDamage);
    if (ranges instanceof Error) listed.push({ line, ranges: [], damage: ranges.message });
    else listed.push({ line, ranges, damage: null });
  }
  if (json) printJson({ lines: listed.map(lineJson) });
  else for (const line of listed) for (const text of lineTexts(line)) printLine(text);
}

interface ListedLine {
  readonly line: Line;
  readonly ranges: readonly Range[];
  /** The reason why the ranges are unknown. */
  readonly damage: string | null;
}

function* lineTexts({ line, ranges, damage }: ListedLine): Generator<string> {
  const { reason, name, createdMs } = line.origin;
  yield `timeline ${line.address}: ${name === null ? reason : `${reason} ${name}`}, ${timeText(createdMs)}`;
  if (damage !== null) yield `  DAMAGED: ${damage}`;
  else if (ranges.length === 0) yield '  nothing can be restored yet';
  for (const [index, { fromZxid, throughZxid, throughTimeMs, fullBackups }] of ranges.entries()) {
    for (const { after, before } of gapBefore(ranges, index))
      yield `  GAP between ${after} and ${before}`;
    const time = throughTimeMs === null ? '' : `, ${timeText(throughTimeMs)}`;
    yield `  restorable from ${formatZxid(fromZxid)} through ${formatZxid(throughZxid)}${time}`;
    yield* fullBackupLines(fullBackups);
  }
}

function lineJson({ line: { number, address, origin }, ranges, damage }: ListedLine): object {
  const { createdMs, ...facts } = origin;
  return {
    number,
    source: address,
    ...facts,
    created: new Date(createdMs),
    damage,
    gaps: ranges.flatMap((_, index) => gapBefore(ranges, index)),
    ranges: ranges.map(({ fromZxid, throughZxid, throughTimeMs, fullBackups }) => ({
      from: formatZxid(fromZxid),
      through: formatZxid(throughZxid),
      throughTime: throughTimeMs === null ? null : new Date(throughTimeMs),
      fullBackups: fullBackups.map(fullBackupJson),
    })),
  };
}

function fullBackupJson({ zxid, coveredZxid, createdMs, ...facts }: FullBackup): object {
  const created = new Date(createdMs);
  return { zxid: formatZxid(zxid), coveredZxid: formatZxid(coveredZxid), created, ...facts };
}

function gapBefore(ranges: readonly Range[], index: number): { after: string; before: string }[] {
  const [after, before] = [ranges[index - 1]?.throughZxid, ranges[index]?.fromZxid];
  if (after === undefined || before === undefined || before <= after + 1) return [];
  return [{ after: formatZxid(after), before: formatZxid(before) }];
}
