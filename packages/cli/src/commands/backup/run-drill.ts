import { counted, elapsedText } from '@meerkat/api/text';
import {
  ArchiveError,
  DrillJournal,
  type DrillReport,
  drill,
  observePhases,
  type RangeGap,
  type Repository,
} from '@meerkat/archive';
import { temporaryFile } from '@meerkat/archive/node';
import { errorText, formatZxid } from '@meerkat/protocol';
import { NodeClock, NodeDisk, NodeRandom } from '@meerkat/server';
import { MemoryShortError } from '@meerkat/server/offline';
import { changeFields, closingLine } from '../../base/change.ts';
import { printJson, printLine, printNote } from '../../base/run-operation.ts';
import { secondTreeProgress } from '../../base/terminal/progress.ts';
import { stampText, timeText } from '../../base/time-text.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { openRepository } from '../../past/open-repository.ts';
import { openSource } from '../../past/open-source.ts';
import { refusingUnverified, type UnverifiedOptions } from '../../past/unverified.ts';
import { memoryRemedy } from './drill-process.ts';

/** The options of `meerkat backup drill`. */
export interface DrillOptions extends ListOptions, UnverifiedOptions {
  readonly member?: string;
  readonly dryRun?: boolean;
}

/** Runs a restore test. Returns 1 if the backup has a gap that no test has reported yet. */
export async function runDrill(options: DrillOptions): Promise<number> {
  observePhases(secondTreeProgress());
  const repository = await openRepository(options.store, options.keyFile);
  const member =
    options.member === undefined
      ? null
      : refusingUnverified(await openSource(options.member), options);
  const save = !options.dryRun;
  const record = save ? await recorderOf(repository) : null;
  const ports = { disk: new NodeDisk(), clock: new NodeClock(), random: new NodeRandom() };
  const report = await drill(repository, { ports, stage: temporaryFile, member, save }).catch(
    async (error: unknown) => {
      // This says nothing about the backup, so it is not recorded.
      if (error instanceof MemoryShortError) {
        throw new ArchiveError(`Cannot run the restore test: ${error.message}. ${memoryRemedy}`);
      }
      await record?.(errorText(error));
      throw error;
    },
  );
  const gap = report.gaps.find(({ isNew }) => isNew);
  await record?.(gap === undefined ? null : `The backup has a new gap: ${gapText(gap)}.`);
  // With `save`, at least the result is recorded.
  const last = closingLine(!save, true) ?? [];
  if (options.json) printJson({ ...reportJson(report), ...changeFields(!save, true) });
  else for (const line of reportLines(report).concat(last)) printLine(line);
  return gap === undefined ? 0 : 1;
}

/** Returns the function that stores the result, from which the archivers report it. */
async function recorderOf(
  repository: Repository,
): Promise<(problem: string | null) => Promise<void>> {
  const line = (await repository.currentLine())?.number ?? 0;
  return (problem) =>
    new DrillJournal(repository.objects)
      .record({ line, endedMs: Date.now(), problem })
      .catch((error: unknown) => printNote(`The result is not recorded. ${errorText(error)}`));
}

function gapText({ afterZxid, beforeZxid }: RangeGap): string {
  return `no state between ${formatZxid(afterZxid)} and ${formatZxid(beforeZxid)} can be restored`;
}

function reportLines(report: DrillReport): string[] {
  const { zxid, lastTimeMs: timeMs } = report;
  const proof =
    report.comparedWith === 'digests' ? 'every digest equal' : "equal to the member's tree";
  const end =
    timeMs === null
      ? formatZxid(zxid)
      : `${stampText({ zxid, timeMs })}, ${elapsedText(Math.max(0, Date.now() - timeMs), 'en')} ago`;
  const gaps = report.gaps.map((gap) => `${gap.isNew ? 'NEW gap' : 'gap'}: ${gapText(gap)}`);
  return [
    `full backup ${formatZxid(report.snapshotZxid)} and ${counted(report.transactionCount, 'transaction')} ` +
      `restored in ${(report.elapsedMs / 1000).toFixed(1)} s: ${counted(report.znodeCount, 'znode')}, ${proof}`,
    `the backup ends at ${end}${report.isSaved ? '; saved as a full backup' : ''}`,
    ...(gaps.length > 0 ? gaps : [`no gap since ${timeText(report.sinceMs)}`]),
    ...report.earlierDamage.map((key) => `an earlier timeline has a DAMAGED object: ${key}`),
  ];
}

function reportJson(report: DrillReport): object {
  return {
    ...report,
    zxid: formatZxid(report.zxid),
    snapshotZxid: formatZxid(report.snapshotZxid),
    gaps: report.gaps.map(({ afterZxid, beforeZxid, isNew }) => ({
      afterZxid: formatZxid(afterZxid),
      beforeZxid: formatZxid(beforeZxid),
      isNew,
    })),
  };
}
