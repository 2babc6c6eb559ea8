import { ErrorCode, isInSubtree, parentOf } from '@meerkat/protocol';
import { UnreadableError } from '../base/plan-error.ts';
import { limitName, QuotaLimits, quotaRoot, usagePath } from '../base/quota-limits.ts';
import type { Edit } from '../plan/edit.ts';
import type { EditConflict, EditPlan } from '../plan/edit-plan.ts';
import type { ReadableTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';

/**
 * Adds up what plans add to the subtrees with hard quotas. Servers compare each operation with the
 * usage before its multi, so a trial would miss the sum.
 */
export class Quotas {
  readonly #tree: ReadableTree;
  /** Null until a plan can add something. */
  #quotas: Quota[] | null = null;

  constructor(tree: ReadableTree) {
    this.#tree = tree;
  }

  async add({ edits, isAtomic }: EditPlan): Promise<void> {
    if (edits.some(({ type }) => type === 'create' || type === 'set'))
      this.#quotas ??= await this.#read();
    for (const { path, growth } of this.#quotas ?? []) {
      for (const edit of edits) {
        // Deletes come last, and therefore make no room for another transaction.
        if (!isInSubtree(edit.path, path) || (edit.type === 'delete' && !isAtomic)) continue;
        growth.znodes += edit.type === 'create' ? 1 : edit.type === 'delete' ? -1 : 0;
        growth.bytes += addedBytes(edit);
      }
    }
  }

  /** The quotas that the plans so far would exceed. */
  get exceeded(): EditConflict[] {
    return (this.#quotas ?? []).flatMap(({ path, limits, usage, growth }) =>
      units.flatMap(([unit, used, hardLimit]) => {
        const [limit, sum] = [limits.get(hardLimit), usage.get(used) + growth[unit]];
        if (!(limit >= 0 && growth[unit] > 0 && sum > limit)) return [];
        const reason = `would have ${sum} ${unit}, and its hard quota is ${limit}`;
        return { path, reason, code: ErrorCode.quotaExceeded };
      }),
    );
  }

  async #read(): Promise<Quota[]> {
    const present = new Present(this.#tree);
    await present.readSubtree(quotaRoot).catch((error: unknown) => {
      // Quotas that the session may not read are left to the servers.
      if (!(error instanceof UnreadableError)) throw error;
    });
    const parse = (path: string) => QuotaLimits.parse(present.znodes.get(path)?.data ?? null);
    return [...present.znodes.keys()]
      .filter((path) => path.endsWith(`/${limitName}`))
      .map((limitsPath) => {
        const path = parentOf(limitsPath).slice(quotaRoot.length);
        const growth = { znodes: 0, bytes: 0 };
        return { path, limits: parse(limitsPath), usage: parse(usagePath(path)), growth };
      })
      .filter(({ limits }) => units.some(([, , hardLimit]) => limits.get(hardLimit) >= 0));
  }
}

interface Quota {
  readonly path: string;
  readonly limits: QuotaLimits;
  readonly usage: QuotaLimits;
  readonly growth: { znodes: number; bytes: number };
}

const units = [
  ['znodes', 'count', 'countHardLimit'],
  ['bytes', 'bytes', 'byteHardLimit'],
] as const;

function addedBytes(edit: Edit): number {
  if (edit.type === 'setAcl') return 0;
  if (edit.type === 'set') return (edit.to?.length ?? 0) - (edit.from?.length ?? 0);
  return (edit.type === 'create' ? 1 : -1) * (edit.content.data?.length ?? 0);
}
