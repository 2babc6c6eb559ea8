import { counted } from '@meerkat/api/text';
import type { Change, Fold, Gap, Revision } from '@meerkat/archive';
import { maskedEntry } from '@meerkat/engine';
import { type Acl, formatAcl, formatZxid, OpCode } from '@meerkat/protocol';
import { cliLimits } from '../../base/limits.ts';
import { timeText } from '../../base/time-text.ts';
import { type Authorship, authorText, fullAuthorText } from './authorship.ts';
import { type DataDiff, diffTexts } from './data-diff.ts';

/** A change with everything that is printed about it. */
export type DescribedChange = (Revision | Fold) & {
  readonly authorship: Authorship;
  readonly diff: DataDiff | null;
};

/** A gap with the note that is printed for it. */
export interface ExplainedGap extends Gap {
  readonly text: string;
}

/** Returns the line of `meerkat history`. */
export function historyLine(described: DescribedChange, isFull = false): string {
  const { transaction, change, authorship } = described;
  const first = 'first' in described ? described.first : transaction;
  const zxids = [...new Set([first.zxid, transaction.zxid])].map(formatZxid).join('..');
  const cause = transaction.type === OpCode.closeSession ? ' at the end of its session' : '';
  const details = detailsOf(described).join('; ');
  const isCut = !isFull && details.length > cliLimits.historyDetailsLengthMax;
  return [
    timeText(first.timeMs),
    zxids,
    `${verbOf(change)} ${'first' in described ? foldText(described) : change.path}${cause}`,
    `by ${fullAuthorText(authorship)}`,
    isCut ? `${details.slice(0, cliLimits.historyDetailsLengthMax)}…` : details,
  ]
    .join('  ')
    .trimEnd();
}

/**
 * Returns the lines of `meerkat history diff`. Several differences are listed below their change.
 */
export function diffLines(described: DescribedChange, withPath = false): string[] {
  const { transaction, change, authorship } = described;
  const head = [authorship.zxid, timeText(transaction.timeMs), authorText(authorship)];
  if (withPath) head.push(change.path);
  if (change.type !== 'set') head.push(verbOf(change));
  const details = detailsOf(described);
  if (details.length === 1) return [[...head, ...details].join('  ')];
  return [head.join('  '), ...details.map((text) => `    ${text}`)];
}

/** Returns the object of `--json`. */
export function changeJson({ transaction, change, authorship, diff }: DescribedChange): object {
  const { type, path, version } = change;
  return {
    ...authorship,
    type,
    path,
    version,
    ...(type === 'delete' && { sessionEnded: transaction.type === OpCode.closeSession }),
    ...('kind' in change && { kind: change.kind }),
    ...('acl' in change && { acl: aclTexts(change.acl) }),
    ...('data' in change && { size: change.data?.length ?? 0 }),
    diff,
  };
}

/** Returns the entries of an ACL without the hashes of passwords. */
export function aclTexts(acl: readonly Acl[]): string[] {
  return acl.map(maskedEntry).map(formatAcl);
}

function foldText({ change, parent, descendants }: Fold): string {
  if (parent !== null) return `${counted(descendants, 'znode')} below ${parent}`;
  const below = descendants > 0 ? ` and ${descendants.toLocaleString('en')} below it` : '';
  return change.path + below;
}

function verbOf(change: Change): string {
  if (change.type !== 'create') return verbs[change.type];
  return change.kind === 'persistent' ? 'created' : `created ${change.kind}`;
}

const verbs = { set: 'set', setAcl: 'set the ACL of', delete: 'deleted' };

function detailsOf({ change, diff }: DescribedChange): string[] {
  if (change.type === 'setAcl') return [aclTexts(change.acl).join(',')];
  if (change.type !== 'set') return diff === null || diff.kind === 'equal' ? [] : diffTexts(diff);
  if (diff !== null) return diffTexts(diff);
  return [`${change.data?.length ?? 0} bytes; the old data is not in this source`];
}
