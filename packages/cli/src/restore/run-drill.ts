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
import { printJson, printLine, printNote } from '../base/run-operation.ts';
import { stampText, timeText } from '../base/time-text.ts';
import { openRepository } from '../source/open-repository.ts';
import { openSource } from '../source/open-source.ts';
import { refusingUnverified } from '../source/unverified.ts';
import { terminalProgress } from '../terminal/progress.ts';
import { localPorts } from './local-member.ts';
import type { DrillCommandOptions } from './restore-options.ts';

/** Runs `meerkat drill`. Returns 1 if the backup has a gap that no drill has reported yet. */
export async function runDrill(options: DrillCommandOptions): Promise<number> {
  if (!options.source)
    throw new ArchiveError('No store is given. Pass --store, or set MEERKAT_STORE.');
  observePhases(terminalProgress());
  const repository = await openRepository(options.source);
  const member =
    options.member === undefined
      ? null
      : refusingUnverified(await openSource(options.member), options);
  const { save } = options;
  const record = save ? await recorderOf(repository) : null;
  const ports = localPorts();
  const report = await drill(repository, { ports, stage: temporaryFile, member, save }).catch(
    async (error: unknown) => {
      await record?.(errorText(error));
      throw error;
    },
  );
  const gap = report.gaps.find(({ isNew }) => isNew);
  await record?.(gap === undefined ? null : `The backup has a new gap: ${gapText(gap)}.`);
  if (options.json) printJson(reportJson(report));
  else for (const line of reportLines(report)) printLine(line);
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
