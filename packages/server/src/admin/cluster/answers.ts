import { conf } from '../../four-letter-words/machine-words.ts';
import { srvr } from '../../four-letter-words/status-words.ts';
import { answerText } from '../../four-letter-words/word-context.ts';
import type { AdminContext } from '../access/admin-context.ts';
import type { MemberFacts } from '../base/sample.ts';
import type { Visitor } from '../base/visitor.ts';

/** Answers the queries about this member of the cluster. */
export class ClusterAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** The current facts, the answer to `srvr`, and the figures that `mntr` has for members. */
  ownReport(): { facts: MemberFacts; srvr: string; figures: ReadonlyMap<string, number> } {
    const { monitor } = this.#context;
    return {
      facts: monitor.facts(),
      srvr: answerText(srvr, this.#context.words),
      figures: new Map(monitor.figures()),
    };
  }

  /** The answer to `conf`. */
  ownSettings(): string {
    return answerText(conf, this.#context.words);
  }

  /** The znode with the largest child list; null if there is none or the visitor cannot read it. */
  largestParent(visitor: Visitor): string | null {
    const { access, replica } = this.#context;
    const { znodes } = replica.state.tree;
    const list = znodes.largestChildList();
    return list !== null && access.mayReadNode(visitor, list.node)
      ? znodes.pathOf(list.node)
      : null;
  }
}
