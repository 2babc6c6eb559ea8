import type { Mutation } from '../mutants/mutation.ts';

/** A rule about the disks of voters, taken out of the engine, and a search that notices it. */
export interface MissingRule extends Mutation {
  /** It names the kinds of steps, but not their order. */
  readonly plan: string;
  /** The fault that the search has to report. */
  readonly finding: string;
}

const standings = 'engine/replication/trust/standings.ts';
const claims = 'engine/replication/trust/claims.ts';
const heardVoters = 'engine/replication/trust/heard-voters.ts';
const lostWrite = 'an acknowledged write is lost';

export const missingRules: readonly MissingRule[] = [
  {
    name: 'first-files-vote',
    fault: 'a voter that has joined still votes with the first files of meerkat init',
    file: standings,
    find: "'lost' : 'older'",
    replace: "'lost' : 'kept'",
    plan: '3 init-0.3.0; steps first; disks 1; depth 3',
    finding: lostWrite,
  },
  {
    name: 'epochs-not-remembered',
    fault: 'a copy from an earlier epoch than the others remember counts as intact',
    file: standings,
    find: 'witnesses.some(isBehind)',
    replace: 'false',
    plan: '3; steps older-epoch; disks 1; depth 6; from missed-epoch',
    finding: lostWrite,
  },
  {
    name: 'clones-vote',
    fault: "a copy of another member's files counts as intact",
    file: claims,
    find: 'isOwner ? epoch : 0',
    replace: 'epoch',
    plan: '3; steps clone; disks 1; depth 3',
    finding: lostWrite,
  },
  {
    name: 'new-voters-always-count',
    fault: 'a voter that no witness remembers counts while another one is down',
    file: standings,
    find: 'areAllHere || isIntended',
    replace: 'true',
    plan: '3; steps wipe; disks 1; depth 7; from new',
    finding: lostWrite,
  },
  {
    name: 'accepted-loss-does-not-fork',
    fault: 'a member that was absent at accept-loss can erase the writes after it',
    file: standings,
    find: "? waiverOf(rows, view, lists) : 'refused'",
    replace: "? waiverOf(rows, view, lists).replace('forks', 'continues') : 'refused'",
    plan: '3; steps wipe accept; disks 1; depth 5; from missed-epoch',
    finding: lostWrite,
  },
  {
    name: 'forks-are-not-foreign',
    fault: 'members of different forks elect each other',
    file: 'engine/replication/trust/lineage.ts',
    find: 'return other.marks.some(',
    replace: 'return [].some(',
    plan: '3; steps alone-write; disks 1; depth 3',
    finding: 'a member with another history gives up its writes',
  },
  {
    name: 'outvoted-for-ever',
    fault: 'a member stays outvoted by a quorum that has given up its data',
    file: heardVoters,
    find: 'isOurs ? null : last.leader',
    replace: 'last.leader',
    plan: '3; steps wipe accept discard; depth 6; from stopped',
    finding: 'accept-loss does not end the wait',
  },
  {
    name: 'intact-voters-are-a-quorum',
    fault: 'two intact voters of four are not enough',
    file: standings,
    find: 'view.meetsEveryQuorum(intactOf(rows), [...lists.stored, ...lists.shown])',
    replace: 'view.isQuorum(intactOf(rows))',
    plan: '4; steps wipe; disks 1; depth 3',
    finding: 'it waits although the intact voters meet every quorum',
  },
  {
    name: 'other-lists-ignored',
    fault: 'a quorum of a new list elects without the voters that have the writes of the old one',
    file: claims,
    find: 'isOwner ? record.lists : noIdentity.lists',
    replace: 'noIdentity.lists',
    plan: '5 autocreate shrinking; steps list; depth 5; from one-restarted',
    finding: lostWrite,
  },
  {
    name: 'new-disks-keep-the-id',
    fault: 'a voter that ZooKeeper has synchronised on a new disk is taken for lost',
    file: heardVoters,
    find: 'last.hasNewDisk || (isLooking && isEmpty)',
    replace: 'false',
    plan: '3; steps wipe-zookeeper; depth 6; from serving',
    finding: 'it waits although the intact voters meet every quorum',
  },
  {
    name: 'sessions-are-data',
    fault: 'servers that were tried alone by clients that only read form no ensemble',
    file: claims,
    find: ' || isUnchanged',
    replace: '',
    plan: '3; steps alone; disks 3; depth 4; from new',
    finding: 'a new ensemble does not form',
  },
];
