import { noNode, type Replica, rootNode } from '@meerkat/engine';
import { formatZxid, JuteReader, JuteWriter, readStat } from '@meerkat/protocol';
import { demand, isDeepEqual, textOf } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { describeStat, sessionName } from '../model/describe-reply.ts';
import { isSameMembersText } from '../model/model-members.ts';
import { configPath } from '../model/model-reconfig.ts';
import { type ModelTree, statOf } from '../model/model-tree.ts';
import type { ModelHistory, ModelVersion } from './model-history.ts';
import { checkOrders } from './tree-orders.ts';

/**
 * Compares a member's state with the model at the same zxid: each znode's data, Stat and
 * ACL, and the sessions.
 *
 * @throws Violation when they differ
 */
export function compareState(member: EnsembleMember, history: ModelHistory): void {
  if (member.replica === null) return;
  compareReplica(`${member.id}`, member.replica, history, member.mismatchesOnDamagedDisk);
}

/**
 * Compares a replica's state with the model at the same zxid.
 * @param name the replica's name in messages
 * @param mismatchesBefore the digest mismatches while it has read a damaged disk
 * @throws Violation when they differ
 */
export function compareReplica(
  name: string,
  { state, applier }: Replica,
  history: ModelHistory,
  mismatchesBefore = 0,
): void {
  // There are no faults, so a member at the end of an epoch knows the configuration with which the
  // next one began.
  const version = history.shownAt(state.lastProcessedZxid).at(-1) as ModelVersion;
  const at = `${name} at ${formatZxid(state.lastProcessedZxid)}`;
  const mismatches = applier.digestMismatches;
  const passes =
    mismatches === mismatchesBefore &&
    (mismatches === 0 || history.allowances.allow('digest-mismatch-on-damaged-disk'));
  demand(passes, 'digests agree', () => {
    return `${at}: ${mismatches} transactions have a digest mismatch`;
  });
  compareTrees(at, state.tree, version.tree);
  checkOrders(at, state.tree);
  checkFigures(at, state);
  const global = [...state.sessions.all()].filter(({ isLocal }) => !isLocal);
  const alive = new Set(global.map(({ idHi, idLo }) => sessionName(idHi, idLo)));
  demand(isDeepEqual(alive, version.sessions), 'sessions agree', () => {
    return `${at}: ${[...alive].join()}, the model says ${[...version.sessions].join()}`;
  });
  for (const { idHi, idLo, timeoutMs } of global) {
    const session = sessionName(idHi, idLo);
    demand(timeoutMs === history.timeoutOf(session), 'sessions agree', () => {
      return `${at}: ${session} has a timeout of ${timeoutMs} ms, not ${history.timeoutOf(session)}`;
    });
  }
}

type EngineTree = Replica['state']['tree'];

/** @throws Violation when a tree differs from the model's */
export function compareTrees(at: string, tree: EngineTree, model: ModelTree): void {
  const writer = new JuteWriter();
  const reader = new JuteReader();
  const aclsInUse = new Set<number>();
  for (const [path, node] of model) {
    const id = tree.znodes.findString(path);
    demand(id !== noNode, 'trees agree', () => `${at}: there is no ${path}`);
    // The open ACL is in no table.
    if (tree.znodes.aclId(id) > 0) aclsInUse.add(tree.znodes.aclId(id));
    const data = tree.znodes.copyData(id);
    const text = data === null ? null : textOf(data);
    if (path === configPath) {
      // Members may activate it at different times. The model does not track it when membership is
      // fixed.
      const isSame = node.data === '' || isSameMembersText(text ?? '', node.data ?? '');
      demand(isSame, 'members agree on the configuration', () => {
        return `${at}:\n${text}\nthe model says\n${node.data}`;
      });
      continue;
    }
    tree.encoder.writeStat(writer.clear(), id);
    const stat = describeStat(readStat(reader.reset(writer.bytes, 0, writer.length)));
    const found = { data: text, acl: tree.acls.get(tree.znodes.aclId(id)), stat };
    const expected = { data: node.data, acl: node.acl, stat: statOf(model, path) };
    demand(isDeepEqual(found, expected), 'trees agree', () => {
      return `${at}: ${path} is\n  ${JSON.stringify(found)}, the model says\n  ${JSON.stringify(expected)}`;
    });
  }
  demand(tree.acls.size === aclsInUse.size, 'a tree keeps the ACLs that are in use', () => {
    return `${at}: ${tree.acls.size} ACLs are kept, ${aclsInUse.size} are in use`;
  });
  // The root counts twice: '' and '/' are one znode to clients.
  demand(tree.znodes.count === model.size + 1, 'trees agree', () => {
    return `${at}: ${tree.znodes.count - 1} znodes, the model has ${model.size}`;
  });
}

/**
 * Checks the figures and lists that a replica keeps for its operators against a count: those of
 * `mntr`, `wchc` and `wchp`.
 *
 * @param at the replica's name in messages
 * @throws Violation when one has drifted
 */
function checkFigures(at: string, { tree, watches, limits }: Replica['state']): void {
  const { znodes } = tree;
  const largeParents = new Map<number, number>();
  for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
    const count = znodes.childCount(node);
    if (count >= limits.largeParentChildrenMin) largeParents.set(node, count);
  }
  const largest = znodes.largestChildList();
  const isRight =
    largest === null
      ? largeParents.size === 0
      : largeParents.get(largest.node) === largest.children;
  demand(isRight, 'the longest list is that of a large parent', () => {
    return `${at}: ${JSON.stringify(largest)}, with ${largeParents.size} large parents`;
  });
  const byWatcher = [...watches.watchers()].flatMap((watcher) =>
    [...watches.pathsOf(watcher)].map((path) => `${watcher} ${path}`),
  );
  const byPath = [...watches.pathsWatched()].flatMap(({ path, watchers }) =>
    watchers.map((watcher) => `${watcher} ${path}`),
  );
  demand(isDeepEqual(byWatcher.sort(), byPath.sort()), 'the lists of watches agree', () => {
    return `${at}: by watcher ${byWatcher.join()}; by path ${byPath.join()}`;
  });
}
