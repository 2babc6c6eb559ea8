import { counted } from '@meerkat/api/text';
import {
  type Change,
  changeIdOf,
  type Effect,
  type Fold,
  type Gap,
  hasSeveral,
  isFold,
  type Revision,
} from '@meerkat/archive';
import { maskedEntry } from '@meerkat/engine';
import {
  type Acl,
  type ChangeTag,
  formatAcl,
  formatChangeId,
  formatZxid,
  OpCode,
} from '@meerkat/protocol';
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
  const fold = hasSeveral(described) ? described : null;
  const what = fold?.effects.map(effectText).join(', ') ?? `${verbOf(change)} ${change.path}`;
  const tag = isFold(described) ? described.tag : transaction.tag;
  const cause = transaction.type === OpCode.closeSession ? ' at the end of its session' : '';
  const details = fold === null ? detailsOf(described).join('; ') : '';
  const isCut = !isFull && details.length > cliLimits.historyDetailsLengthMax;
  return [
    timeText((fold?.first ?? transaction).timeMs),
    fold === null ? formatZxid(transaction.zxid) : formatChangeId(changeIdOf(fold)),
    `${what}${cause}`,
    ...(tag === undefined ? [] : tagText(tag)),
    `by ${fullAuthorText(authorship)}${(fold?.sessions.length ?? 0) > 1 ? ', and by the other sessions of the id' : ''}`,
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
  const { tag } = transaction;
  return {
    ...authorship,
    type,
    path,
    version,
    ...(type === 'delete' && { sessionEnded: transaction.type === OpCode.closeSession }),
    ...('kind' in change && { kind: change.kind }),
    ...('acl' in change && { acl: aclTexts(change.acl) }),
    ...('data' in change && { size: change.data?.length ?? 0 }),
    ...(tag && { tag: { kind: tag.kind, message: tag.message, from: formatZxid(tag.firstZxid) } }),
    diff,
  };
}

/** Returns the entries of an ACL without the hashes of passwords. */
export function aclTexts(acl: readonly Acl[]): string[] {
  return acl.map(maskedEntry).map(formatAcl);
}

function effectText({ type, path, withRoot, count }: Effect): string {
  if (!withRoot) return `${verbs[type]} ${counted(count, 'znode')} below ${path}`;
  const below = count > 1 ? ` and ${(count - 1).toLocaleString('en')} below it` : '';
  return `${verbs[type]} ${path}${below}`;
}

/** The message is quoted, so that it cannot pass for another part of the line. */
function tagText({ kind, message }: ChangeTag): string[] {
  const words = [kind === 'delete' ? '' : kind, message && JSON.stringify(message)].filter(Boolean);
  return words.length === 0 ? [] : [`(${words.join(': ')})`];
}

function verbOf(change: Change): string {
  if (change.type !== 'create') return verbs[change.type];
  return change.kind === 'persistent' ? 'created' : `created ${change.kind}`;
}

const verbs = { create: 'created', set: 'set', setAcl: 'set the ACL of', delete: 'deleted' };

function detailsOf({ change, diff }: DescribedChange): string[] {
  if (change.type === 'setAcl') return [aclTexts(change.acl).join(',')];
  if (change.type !== 'set') return diff === null || diff.kind === 'equal' ? [] : diffTexts(diff);
  if (diff !== null) return diffTexts(diff);
  return [`${change.data?.length ?? 0} bytes; the old data is not in this source`];
}
