import type { ImportEntry, ImportReport } from '@meerkat/api';
import { counted } from '@meerkat/api/text';
import {
  type ExportedZnode,
  type ImportOptions,
  importTree,
  type TreeTarget,
} from '@meerkat/api/transfer';
import type { Phase } from '@meerkat/archive';
import { NoAuthError } from '@meerkat/client';
import { CliError } from '@meerkat/shell';
import { terminalProgress } from '../../../../base/terminal/progress.ts';
import { clearStatus } from '../../../../base/terminal/status-line.ts';
import { plainError } from './plain-error.ts';

/**
 * Writes znodes below `root`, as `importTree` does.
 *
 * @throws CliError with the conflicts, or with the number of znodes written before a failure
 */
export async function storeSubtree(
  tree: TreeTarget,
  root: string,
  znodes: readonly ExportedZnode[],
  options: ImportOptions = {},
): Promise<ImportReport> {
  let written = 0;
  const show = terminalProgress();
  const phases: Partial<Record<keyof typeof phaseNames, Phase>> = {};
  const onProgress: ImportOptions['onProgress'] = (step, done, total) => {
    if (step === 'write') written = done;
    phases[step] ??= { name: phaseNames[step], unit: 'znode', total };
    show(phases[step], done);
  };
  const report = await importTree(tree, root, znodes, { ...options, onProgress })
    .finally(clearStatus)
    .catch((error: unknown) => {
      const progress = `Stopped after writing ${counted(written, 'znode')} to ${root}.`;
      throw new CliError(`${writeFailureText(error)}\n${progress}`);
    });
  if (report.conflicts === 0) return report;
  const lines = report.entries.flatMap(({ path, reason }) =>
    reason ? `  ${path} ${conflictTexts[reason]}` : [],
  );
  throw new CliError(
    [`Nothing was written because of ${counted(report.conflicts, 'conflict')}:`, ...lines].join(
      '\n',
    ),
  );
}

/** Explains the failure of a multi, whose operations need rights on a znode or on its parent. */
export function writeFailureText(error: unknown): string {
  if (!(error instanceof NoAuthError)) return plainError(error);
  return `The ACL of ${error.path} or of its parent does not allow this. Sign in with addauth.`;
}

const phaseNames = { compare: 'Comparing', write: 'Writing' };

const conflictTexts: Readonly<Record<NonNullable<ImportEntry['reason']>, string>> = {
  differs: 'has other data, which import -f replaces',
  ephemeral: 'is ephemeral',
  unreadable: 'exists, and you cannot read it',
  noParent: 'has no parent: create it first',
  maskedAcl: 'needs an ACL whose password hashes were hidden: read the source with its ADMIN right',
  reserved: 'belongs to the server',
};
