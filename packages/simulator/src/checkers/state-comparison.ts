import { noNode, type Replica } from '@meerkat/engine';
import { formatZxid, JuteReader, JuteWriter, readStat } from '@meerkat/protocol';
import { demand, isDeepEqual, textOf } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { describeStat, sessionName } from '../model/describe-reply.ts';
import { isSameMembersText } from '../model/model-members.ts';
import { configPath } from '../model/model-reconfig.ts';
import { type ModelTree, statOf } from '../model/model-tree.ts';
import { checkFigures } from './kept-figures.ts';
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
 * @param mismatchesBefore the number of tolerated digest mismatches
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
  const mismatches = applier.digestMismatches - mismatchesBefore;
  demand(mismatches === 0, 'digests agree', () => {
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
