import type { AdminContext } from '../access/admin-context.ts';
import { auditCommand } from '../access/operator-actions.ts';
import { isSuperuser } from '../access/visitor-access.ts';
import { ApiError } from '../base/api-error.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visibility, Visitor } from '../base/visitor.ts';

/** Tells the admin thread how far it may read the transaction log, and for which visitor. */
export class ChangeAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** Throws NOTSERVING if the member cannot tell which transactions are committed. */
  logHead(): LogHead {
    const { access, commits, replica } = this.#context;
    if (replica.member?.context.storage.areFilesBehind === true) {
      throw new ApiError(
        'NOTSERVING',
        'This observer has no changes to show: it writes no transaction log.',
        'Ask another member, or remove syncEnabled=false.',
      );
    }
    return {
      zxid: commits.durableZxid,
      committedZxid: commits.zxid,
      generation: commits.generation,
      isLive: commits.isLive,
      publicSinceZxid: access.uncheckedSinceZxid,
    };
  }

  /** For a missing path, its nearest ancestor decides. Throws if the visitor is not admitted. */
  mayReadPath(visitor: Visitor, path: string): boolean {
    const { access, commits } = this.#context;
    access.requireAdmitted(visitor);
    commits.requireCommittedAcls();
    return access.mayRead(visitor, path);
  }

  /**
   * Returns the zxid after which a visitor may read the log without a check of each znode. Old data
   * and ACLs are secrets, so others than superusers may only as far back as all znodes were public.
   * To undo, they also need a server that lets every visitor write.
   */
  readableAfter(visitor: Visitor, purpose: 'read' | 'undo'): number {
    const context = this.#context;
    const { access, commits, config } = context;
    access.requireAdmitted(visitor);
    commits.requireCommittedAcls();
    if (isSuperuser(visitor)) return 0;
    const isOpen = purpose === 'read' || config.admin.options.writes === 'open';
    const sinceZxid = access.hasHiddenPaths(visitor) ? Infinity : access.publicSinceZxid;
    if (isOpen && sinceZxid !== Infinity) return sinceZxid;
    if (purpose === 'undo') auditCommand(context, visitor, 'undo', 'failure');
    const action = purpose === 'read' ? 'read old values' : 'undo changes';
    const hint =
      "Use a superuser's certificate or password, or run the command on a member with --source and its zoo.cfg. An ensemble without a superuser gets one from meerkat adopt.";
    if (access.hasHiddenPaths(visitor)) {
      const message = `You cannot ${action} over HTTP, not even in your own subtrees: that reads the log of all znodes, and a rule keeps some of them from you.`;
      throw new ApiError('NOAUTH', message, hint);
    }
    const open =
      sinceZxid === Infinity ? '' : ' For development, admin.writes=open admits all visitors.';
    const code = visitor.ids.length > 1 ? 'NOAUTH' : 'NOTSIGNEDIN';
    throw new ApiError(code, `Only a superuser can ${action} over HTTP.`, hint + open);
  }

  /** @param named the path in the request */
  *visibilities(
    visitor: Visitor,
    znodes: readonly PastZnode[],
    named: string,
  ): Sliced<Visibility[]> {
    const { access, commits } = this.#context;
    access.requireAdmitted(visitor);
    const results: Visibility[] = [];
    for (const [path, zxid] of znodes) {
      commits.requireCommittedAcls();
      results.push(access.visibility(visitor, path, zxid, named));
      yield;
    }
    return results;
  }
}

/** The end of the committed part of the log. */
export interface LogHead {
  /** All transactions up to this zxid are committed, and in the files. */
  readonly zxid: number;
  /** Later than `zxid` while a follower writes transactions that others have committed. */
  readonly committedZxid: number;
  /** Changes when applied transactions are cut or replaced. No reader has seen any others. */
  readonly generation: number;
  /** Whether further transactions can be committed. */
  readonly isLive: boolean;
  /** Every client could read every znode from this zxid on; Infinity if that is not known. */
  readonly publicSinceZxid: number;
}

/** The znode that had a path after the transaction `zxid`. */
export type PastZnode = readonly [path: string, zxid: number];
