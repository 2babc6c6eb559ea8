import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import type { Answers } from '../base/query-types.ts';
import type { Visibility } from '../base/visitor.ts';
import type { ChangeQueries } from './queries.ts';

/** Tells the admin thread how far it may read the transaction log, and for which visitor. */
export function changeAnswers({ access, commits, replica }: AdminContext): Answers<ChangeQueries> {
  return {
    logHead() {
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
        publicSinceZxid: access.publicSinceZxid,
      };
    },
    mayReadPath(visitor, path) {
      access.requireAdmitted(visitor);
      commits.requireCommittedAcls();
      return access.mayRead(visitor, path);
    },
    *visibilities(visitor, znodes) {
      access.requireAdmitted(visitor);
      const results: Visibility[] = [];
      for (const [path, zxid] of znodes) {
        commits.requireCommittedAcls();
        results.push(access.visibility(visitor, path, zxid));
        yield;
      }
      return results;
    },
  };
}
