import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelTree } from '../model/model-tree.ts';

/**
 * Checks the members after all clients have been gone for longer than any session timeout: no
 * session, ephemeral znode, watch or request may be left.
 *
 * @throws Violation when something is left
 */
export function checkNothingLeft(members: readonly EnsembleMember[], tree: ModelTree): void {
  for (const [path, { owner }] of tree) {
    demand(
      owner === '',
      'ephemerals are deleted with their session',
      () => `${path} is left of ${owner}`,
    );
  }
  for (const { id, replica } of members) {
    if (replica === null) continue;
    const { state, intake } = replica;
    const left = {
      sessions: state.sessions.count,
      watches: state.watches.watchCount,
      watchedPaths: state.watches.pathCount,
      requests: intake.inProcess,
      requestBytes: intake.pendingBytes,
    };
    for (const [what, count] of Object.entries(left)) {
      demand(count === 0, 'nothing is left of clients that are gone', () => {
        return `${id} holds ${count} ${what}`;
      });
    }
  }
}
