import { counted, elapsedText } from '@meerkat/api/text';
import { ArchiveError, type DrillReport, drill, observePhases } from '@meerkat/archive';
import { temporaryFile } from '@meerkat/archive/node';
import { formatZxid } from '@meerkat/protocol';
import { printJson, printLine } from '../base/run-operation.ts';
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
  const report = await drill(await openRepository(options.source), {
    ports: localPorts(),
    stage: temporaryFile,
    member:
      options.member === undefined
        ? null
        : refusingUnverified(await openSource(options.member), options),
    save: options.save,
  });
  if (options.json) printJson(reportJson(report));
  else for (const line of reportLines(report)) printLine(line);
  return report.gaps.some(({ isNew }) => isNew) ? 1 : 0;
}

function reportLines(report: DrillReport): string[] {
  const { zxid, lastTimeMs: timeMs } = report;
  const proof =
    report.comparedWith === 'digests' ? 'every digest equal' : "equal to the member's tree";
  const end =
    timeMs === null
      ? formatZxid(zxid)
      : `${stampText({ zxid, timeMs })}, ${elapsedText(Math.max(0, Date.now() - timeMs), 'en')} ago`;
  const gaps = report.gaps.map(
    ({ afterZxid, beforeZxid, isNew }) =>
      `${isNew ? 'NEW gap' : 'gap'}: no state between ${formatZxid(afterZxid)} and ${formatZxid(beforeZxid)} can be restored`,
  );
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
