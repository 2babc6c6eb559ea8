import { OpCode } from '@meerkat/protocol';

/** Returns the metrics `op_count_*`, which ZooKeeper has from 3.10 on. */
export function operationCounts(countOf: (type: OpCode) => number): [string, number][] {
  const counts = Object.entries(typesByName).map(([name, types]): [string, number] => [
    `op_count_${name}`,
    types.reduce((sum: number, type) => sum + countOf(type), 0),
  ]);
  return [['op_count_total', counts.reduce((sum, [, count]) => sum + count, 0)], ...counts];
}

const typesByName: Readonly<Record<string, readonly OpCode[]>> = {
  add_watch: [OpCode.addWatch],
  check: [OpCode.check, OpCode.checkNotExists, OpCode.checkStat],
  check_watches: [OpCode.checkWatches],
  close_session: [OpCode.closeSession],
  create: [
    OpCode.create,
    OpCode.create2,
    OpCode.createContainer,
    OpCode.createTTL,
    OpCode.createIfNotExists,
  ],
  create_session: [OpCode.createSession],
  delete: [OpCode.delete, OpCode.deleteContainer, OpCode.tryRemove, OpCode.removeRecursive],
  exists: [OpCode.exists],
  get_acl: [OpCode.getACL],
  get_all_children_number: [OpCode.getAllChildrenNumber],
  get_children: [
    OpCode.getChildren,
    OpCode.getChildren2,
    OpCode.filteredList,
    OpCode.listWithStatsAndData,
    OpCode.listRecursive,
  ],
  get_data: [OpCode.getData],
  get_ephemerals: [OpCode.getEphemerals],
  multi: [OpCode.multi],
  multi_read: [OpCode.multiRead],
  ping: [OpCode.ping],
  reconfig: [OpCode.reconfig],
  remove_watches: [OpCode.removeWatches],
  set_acl: [OpCode.setACL],
  set_data: [OpCode.setData],
  set_watches: [OpCode.setWatches, OpCode.setWatches2],
  sync: [OpCode.sync],
  who_am_i: [OpCode.whoAmI],
};
