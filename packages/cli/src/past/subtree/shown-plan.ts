import { createHash } from 'node:crypto';
import type { Zxid } from '@meerkat/protocol';
import type { Content, Edit, EditPlan } from '@meerkat/subtree';
import { cliLimits } from '../../base/limits.ts';

/** A plan that an operator has seen. `--apply` plans again, and writes only the same plan. */
export interface ShownPlan {
  readonly timeMs: number;
  /** See `commandWords`. */
  readonly words: string;
  /** The target of a restore. */
  readonly zxid: Zxid | undefined;
  /** For each edited znode, a hash of its edits and of its last change. */
  readonly hashes: ReadonlyMap<string, string>;
}

/** Describes a plan of this process. */
export function shownPlanOf(plan: EditPlan, zxid: Zxid | undefined): ShownPlan {
  return { timeMs: Date.now(), words: commandWords(), zxid, hashes: hashesOf(plan) };
}

/** Returns the target of a recent plan of the same command, so that `--at -1h` does not move. */
export function shownTarget(shown: ShownPlan | null): Zxid | undefined {
  const isSame =
    shown?.words === commandWords() && Date.now() - shown.timeMs < cliLimits.shownTargetMs;
  return isSame ? shown.zxid : undefined;
}

/** Returns the znodes in which a plan differs from the one that was shown. */
export function changedPaths(shown: ShownPlan, plan: EditPlan): string[] {
  const hashes = hashesOf(plan);
  const paths = new Set([...shown.hashes.keys(), ...hashes.keys()]);
  return [...paths].filter((path) => shown.hashes.get(path) !== hashes.get(path));
}

function hashesOf({ edits, present }: EditPlan): Map<string, string> {
  const hashes = new Map<string, string>();
  for (const edit of edits) {
    const { mzxid, aversion } = present.get(edit.path) ?? {};
    const { data, ...rest } = resultOf(edit);
    const facts = JSON.stringify([hashes.get(edit.path), edit.type, mzxid, aversion, rest]);
    hashes.set(
      edit.path,
      createHash('sha256')
        .update(facts)
        .update(data ?? '')
        .digest('base64'),
    );
  }
  return hashes;
}

function resultOf(edit: Edit): Partial<Content> {
  if ('content' in edit) return edit.content;
  return edit.type === 'set' ? { data: edit.to } : { acl: edit.to };
}

/** Returns the arguments of this process that affect a plan. */
function commandWords(): string {
  return process.argv
    .slice(2)
    .filter((word) => !['--apply', '--dry-run', '--json'].includes(word))
    .join(' ');
}
