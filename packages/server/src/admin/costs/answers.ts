import type { SubtreeSize } from '@meerkat/api';
import { noNode } from '@meerkat/engine';
import { parentOf } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { isSuperuser } from '../access/visitor-access.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MemberRates } from '../inquiries/questions.ts';
import type { CostMeter } from './cost-meter.ts';
import { largestSubtrees } from './largest-subtrees.ts';

/** Answers the queries about the costs of this member's clients. */
export class CostAnswers {
  readonly #context: AdminContext;
  readonly #meter: CostMeter;

  constructor(context: AdminContext, meter: CostMeter) {
    this.#context = context;
    this.#meter = meter;
    context.monitor.addFigures(() => [['meerkat_highest_client_load', this.#meter.highestLoad]]);
  }

  costRates(): MemberRates {
    return this.#meter.rates();
  }

  *largestSubtrees(visitor: Visitor, limit: number): Sliced<SubtreeSize[]> {
    return (yield* largestSubtrees(this.#context, visitor)).slice(0, limit);
  }

  /** Whether lists of paths can lack some that the visitor may not see. */
  hidesPaths(visitor: Visitor): boolean {
    return !this.#context.access.mayReadAll(visitor);
  }

  /**
   * Returns the first `limit` of the paths that the visitor can read. A name whose parent is gone
   * may have been private, and no ACL is left to tell, so only a superuser sees it.
   */
  *readablePaths(visitor: Visitor, paths: readonly string[], limit: number): Sliced<string[]> {
    const { access, replica } = this.#context;
    const readable: string[] = [];
    for (const path of paths) {
      if (readable.length === limit) break;
      const hasParent =
        path === '/' || replica.state.tree.znodes.findString(parentOf(path)) !== noNode;
      if (isSuperuser(visitor) || (hasParent && access.maySeeZnode(visitor, path)))
        readable.push(path);
      yield;
    }
    return readable;
  }
}
