import { conf } from '../../four-letter-words/machine-words.ts';
import { notes } from '../../four-letter-words/monitor-word.ts';
import { srvr } from '../../four-letter-words/status-words.ts';
import { answerText } from '../../four-letter-words/word-context.ts';
import { accessProblemIn, type Operations, operationsIn } from '../../members/ensemble-znodes.ts';
import type { Silence } from '../../members/inquirer.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import type { AdminContext } from '../access/admin-context.ts';
import { auditCommand, requireSuperuser } from '../access/operator-actions.ts';
import { isLoopback, type Visitor } from '../base/visitor.ts';
import { hasCountQuota } from '../sampling/count-quota.ts';
import { LeaderChanger, type NewLeader } from './change-leader.ts';
import { levelOf, type WideParent } from './cluster-limits.ts';

interface OwnReport {
  readonly facts: MemberFacts;
  readonly operations: Operations;
  readonly srvr: string;
  readonly figures: ReadonlyMap<string, number>;
}

/** Answers the queries about this member of the cluster. */
export class ClusterAnswers {
  readonly #context: AdminContext;
  readonly #changer: LeaderChanger;

  constructor(context: AdminContext) {
    this.#context = context;
    this.#changer = new LeaderChanger(context);
  }

  /**
   * The current facts, the answers to `srvr` and `notes`, and the figures that `mntr` has for
   * members.
   */
  ownReport(): OwnReport {
    const { monitor, words, replica, view } = this.#context;
    const ofPasswords = replica.state.passwords.state.isPublic ? 'publicPasswords' : undefined;
    const access = view.serving ? (accessProblemIn(replica.state) ?? ofPasswords) : undefined;
    return {
      facts: { ...monitor.facts(), ...(access && { access }) },
      operations: operationsIn(replica.state.tree),
      srvr: answerText(srvr, words) + answerText(notes, words),
      figures: new Map([...words.featureMetrics(), ...monitor.figures()]),
    };
  }

  /** See `Inquirer.silences`. */
  silences(): Map<number, Silence> {
    return this.#context.inquirer.silences();
  }

  /** The answer to `conf`. */
  ownSettings(): string {
    return answerText(conf, this.#context.words);
  }

  /** Those of `paths` that the visitor may see. */
  visiblePaths(visitor: Visitor, paths: readonly string[]): string[] {
    return paths.filter((path) => this.#context.access.maySeeZnode(visitor, path));
  }

  /** The longest child list that needs attention; otherwise the longest. Null if all are short. */
  largestParent(visitor: Visitor): WideParent | null {
    const { access, replica } = this.#context;
    const { tree, limits } = replica.state;
    const { znodes } = tree;
    const other = znodes.largestChildList(({ node }) => hasCountQuota(tree, node));
    const isDue = other !== null && levelOf(other.bytes / limits.frameBytesMax) !== 'ok';
    const list = isDue ? other : znodes.largestChildList();
    if (list === null) return null;
    const { node, children, bytes } = list;
    const path = znodes.pathOf(node);
    return { path: access.maySeeZnode(visitor, path) ? path : null, children, bytes, isDue };
  }

  /** Throws unless the visitor is on this machine, or a superuser. */
  admitToPermit(visitor: Visitor): void {
    if (isLoopback(visitor.address)) return;
    requireSuperuser(this.#context, visitor, 'restart-permit', 'get a permit from another machine');
  }

  /** Throws unless the visitor is a superuser, and returns its name. */
  admitToStepDown(visitor: Visitor): string {
    return requireSuperuser(this.#context, visitor, 'step-down', 'step down');
  }

  /** Has the leader step down for a superuser, and records the result in the audit log. */
  async stepDown(visitor: Visitor, to: string | undefined): Promise<NewLeader> {
    const operator = this.admitToStepDown(visitor);
    try {
      const change = await this.#changer.change(to, operator);
      auditCommand(this.#context, visitor, 'step-down', 'success');
      return change;
    } catch (error) {
      auditCommand(this.#context, visitor, 'step-down', 'failure');
      throw error;
    }
  }
}
