/** Compares restored snapshots with the model's history. */

import {
  type Chunks,
  loadSnapshot,
  type PastZnode,
  type RestorePlan,
  SnapshotDecoder,
} from '@meerkat/archive';
import { asZxid, formatZxid, isInSubtree, makeZxid } from '@meerkat/protocol';
import { demand, isDeepEqual, textOf } from '@meerkat/world';
import type { ModelHistory } from '../checkers/model-history.ts';
import { withQuotas } from '../model/model-quotas.ts';
import { configPath } from '../model/model-reconfig.ts';
import { applyWrite, type ModelNode, type ModelTree } from '../model/model-tree.ts';
import { stageInMemory } from './restore-operator.ts';

/**
 * Decodes a restored snapshot.
 * @throws Violation when it has a session
 */
export async function restoredTree(snapshot: Chunks): Promise<ModelTree> {
  const tree = new Map<string, ModelNode>();
  const file = {
    path: 'restored',
    name: 'restored',
    zxid: asZxid(0),
    open: () => stageInMemory(snapshot),
  };
  const decoder = new SnapshotDecoder({
    onZnode: (znode) => tree.set(znode.path, modelNodeOf(znode)),
  });
  const { sessionCount } = await loadSnapshot(file, decoder);
  demand(sessionCount === 0, 'a restore ends all sessions', () => `${sessionCount} are left`);
  return tree;
}

/** Checks that a tree is the model's at the target of a plan, after the end of all sessions. */
export function checkTree(tree: ModelTree, history: ModelHistory, plan: RestorePlan): void {
  demand(
    makeZxid(plan.epoch, 0) > history.last.zxid,
    'zxids do not go back in a restore',
    () => `epoch ${plan.epoch}`,
  );
  const { zxid } = plan.target;
  let { tree: model, sessions } = history.at(history.indexAt(zxid));
  for (const session of sessions) {
    const caller = { session, digestId: '' };
    model = applyWrite(model, { kind: 'closeSession' }, caller, makeZxid(plan.epoch, 0), 0).tree;
  }
  model = withQuotas(model);
  const ignored = plan.raised === null ? {} : { version: 0, aversion: 0, created: 0 };
  for (const path of new Set([...model.keys(), ...tree.keys()])) {
    if (path === configPath) continue;
    const [found, expected] = [tree.get(path), model.get(path)].map(
      (node) => node && { ...node, ...ignored },
    );
    demand(isDeepEqual(found, expected), "a restore gives the model's tree", () => {
      return `at ${formatZxid(zxid)}, ${path} is\n  ${JSON.stringify(found)}, the model says\n  ${JSON.stringify(expected)}`;
    });
  }
}

/** Checks that no number goes back, and that no version stands for two values. */
export function checkNumbers(tree: ModelTree, history: ModelHistory, zxid: number): void {
  for (let index = history.indexAt(zxid); index <= history.indexAt(Infinity); index++) {
    const later = history.at(index);
    for (const [path, node] of tree) {
      const seen = later.tree.get(path);
      if (seen === undefined || isInSubtree(path, '/zookeeper')) continue;
      // Negative versions follow the positive ones.
      const isAhead =
        node.created >= seen.created &&
        node.version >>> 0 >= (seen.version >>> 0) + (node.data === seen.data ? 0 : 1) &&
        node.aversion >= seen.aversion + (isDeepEqual(node.acl, seen.acl) ? 0 : 1);
      // The counter of a container without a known child is not raised.
      demand(
        isAhead || (node.isContainer && node.created === 0),
        'a restore repeats no number',
        () => {
          return `${path} is\n  ${JSON.stringify(node)}, and at ${formatZxid(later.zxid)} it was\n  ${JSON.stringify(seen)}`;
        },
      );
    }
  }
}

function modelNodeOf({
  path: _path,
  data,
  kind,
  owner,
  ttlMs,
  createCounter,
  ...rest
}: PastZnode): ModelNode {
  return {
    ...rest,
    data: data === null ? null : textOf(data),
    created: createCounter,
    owner: owner ?? '',
    isContainer: kind === 'container',
    ttlMs: ttlMs ?? 0,
  };
}
