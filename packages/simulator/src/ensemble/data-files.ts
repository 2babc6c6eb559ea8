/** Reads and replaces the data files of members. */
import {
  chainFile,
  type HistoryRecord,
  readHistoryRecord,
  writeHistoryRecord,
} from '@meerkat/engine';
import type { Configurations } from '../checkers/configurations.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** The files of a member's data directories, by name. */
export type DataFiles = ReadonlyMap<string, Uint8Array>;

/** The members of an ensemble, and which of them vote. */
export interface Voters {
  readonly members: readonly EnsembleMember[];
  readonly configurations: Configurations;
}

/** Returns the durable files of a member. Of two with one name, that of the logs counts. */
export function filesOf({ disk, config }: EnsembleMember): DataFiles {
  const files = new Map<string, Uint8Array>();
  for (const directory of new Set([config.dataDir, config.dataLogDir])) {
    for (const [name, bytes] of disk.durableFiles(`${directory}/version-2`)) {
      files.set(name, bytes.slice());
    }
  }
  return files;
}

/** Replaces all data files of a member that is down. */
export function replaceFiles(member: EnsembleMember, files: DataFiles): void {
  member.wipe();
  const { snapshotDirectory, logDirectory, disk } = member;
  for (const [name, bytes] of files) {
    const isOfLogs = name.startsWith('log.') || name === chainFile;
    disk.place(`${isOfLogs ? logDirectory : snapshotDirectory}/${name}`, bytes);
    if (name === 'historyId') disk.place(`${logDirectory}/${name}`, bytes);
  }
}

/** Returns the durable content of a member's file `historyId`. */
export function recordOf({ disk, snapshotDirectory }: EnsembleMember): HistoryRecord | null {
  const readSmallFile = (path: string): Uint8Array | null => disk.durableContent(path) ?? null;
  return readHistoryRecord({ readSmallFile }, snapshotDirectory);
}

/** Leaves the files of 0.7.0, which has no chain, on a member that is down. */
export function leaveNoChain(member: EnsembleMember): void {
  const { disk, snapshotDirectory: snapshots, logDirectory: logs } = member;
  const record = recordOf(member);
  if (record !== null)
    writeHistoryRecord(disk, { snapshots, logs }, { ...record, hasChain: false });
  for (const directory of new Set([snapshots, logs])) disk.remove(`${directory}/${chainFile}`);
}

/** Returns the members besides one that vote, or may vote soon. */
export function otherVoters(member: EnsembleMember, world: Voters): EnsembleMember[] {
  const { possible } = world.configurations;
  const mayVote = ({ id }: EnsembleMember): boolean => possible.some((voters) => voters.has(id));
  return world.members.filter((each) => each !== member && mayVote(each));
}

/**
 * Whether every quorum has a voter with the final id of the history.
 *
 * @param knows what that voter must also have recorded of a member that votes
 */
export function isKnownToAll(
  member: EnsembleMember,
  world: Voters,
  knows: (record: HistoryRecord) => boolean = () => true,
): boolean {
  const isVoter = world.configurations.possible.some((voters) => voters.has(member.id));
  const others = otherVoters(member, world);
  // ZooKeeper records nothing.
  const unaware = [member, ...others.filter(({ isJava, isDamaged }) => isJava || isDamaged)];
  const ids = unaware.map(({ id }) => id);
  if (world.configurations.possible.some((voters) => voters.isQuorum(ids))) return false;
  return others.every((other) => {
    if (other.isDamaged) return true;
    const record = recordOf(other);
    // An id is provisional again after an epoch that the record lacks.
    const epochFile = other.disk.durableContent(`${other.snapshotDirectory}/currentEpoch`);
    const epoch = Number(epochFile ? String.fromCharCode(...epochFile) : 0);
    return record?.isFinal === true && record.epoch >= epoch && (!isVoter || knows(record));
  });
}

/**
 * Whether no other voter has the history id that an observer has too. The voters would draw a new
 * one, and the observer would wait for its operator (`migrating.md`).
 */
export function isLastKeeperForObserver(member: EnsembleMember, world: Voters): boolean {
  const id = recordOf(member)?.id ?? null;
  const hasId = (each: EnsembleMember): boolean => !each.isDamaged && recordOf(each)?.id === id;
  if (id === null || !world.configurations.isVoter(member.id)) return false;
  const observers = world.members.filter((each) => world.configurations.isObserver(each.id));
  return observers.some(hasId) && !otherVoters(member, world).some(hasId);
}
