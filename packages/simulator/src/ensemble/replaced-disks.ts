/**
 * Gives members wrong disks, at any moment and beside all other faults: the disk of another
 * ensemble, a backup that a tool has restored, an older copy, a clone, or one that lacks logs.
 *
 * Some of these cannot be survived by any protocol, and are left out: a disk that no voter can tell
 * from the right one, if it has forgotten what some other voter does not have.
 */
import {
  compressionOf,
  drawHistoryId,
  isLossDecided,
  listLogs,
  lossMarkerPath,
  noRecord,
  readHistoryRecord,
  snapshotFileName,
  writeHistoryRecord,
} from '@meerkat/engine';
import { asZxid, makeZxid, utf8 } from '@meerkat/protocol';
import { demand, type SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import {
  type DataFiles,
  filesOf,
  isKnownToAll,
  otherVoters,
  recordOf,
  replaceFiles,
} from './data-files.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/** A change of the disk of a member that is down. */
export interface WrongDisk {
  readonly kind: string;
  /** Whether the member may be unable to join until an operator acts. */
  readonly isForeign?: boolean;
  install(): void;
}

export class ReplacedDisks {
  /** How often each kind happened. */
  readonly counts: Map<string, number> = new Map();
  readonly #random: SeededRandom;
  readonly #world: EnsembleWorld;
  readonly #isOn: boolean;
  readonly #copies = new Map<EnsembleMember, DataFiles>();
  readonly #foreign = new Set<EnsembleMember>();

  constructor(random: SeededRandom, world: EnsembleWorld) {
    this.#random = random;
    this.#world = world;
    this.#isOn = world.settings.voters >= 3 && random.percent(50);
  }

  /** May replace a disk. */
  act(): void {
    const world = this.#world;
    const member = world.members[this.#random.below(world.members.length)];
    if (!this.#isOn || member === undefined) return;
    const copy = this.#copies.get(member);
    if (copy === undefined || this.#random.percent(10)) {
      for (const each of world.members) if (each.isServing) this.#copies.set(each, filesOf(each));
      return;
    }
    const wrong = member.isDamaged ? null : this.#draw(member, copy);
    if (wrong !== null) this.give(member, wrong);
  }

  /** Crashes a member and changes its disk, unless the ensemble needs that disk. */
  give(member: EnsembleMember, wrong: WrongDisk): void {
    const world = this.#world;
    if (!world.loseDisk(member, () => wrong.install())) return;
    world.logEvent(`${member.id} has ${wrong.kind}`);
    this.counts.set(wrong.kind, (this.counts.get(wrong.kind) ?? 0) + 1);
    if (wrong.isForeign !== true) return;
    this.#foreign.add(member);
    world.after(this.#random.below(60 * world.tickTimeMs), () => this.#remedy(member));
  }

  /** Lets all members with a foreign disk join. */
  stop(): void {
    for (const member of this.#foreign) this.#remedy(member);
  }

  /** Does what the log of the member tells its operator. */
  #remedy(member: EnsembleMember): void {
    // It may have joined since: the ensemble has reached its epoch.
    if (!this.#foreign.delete(member) || !member.isDamaged) return;
    const { disk, config } = member;
    this.#world.logEvent(`${member.id} is told to discard its data`);
    if (!isLossDecided(disk, config.dataDir, 'discard')) {
      disk.place(lossMarkerPath(config.dataDir, 'discard'), new Uint8Array(0));
    }
  }

  /** Returns null when the drawn kind cannot be survived now. */
  #draw(member: EnsembleMember, copy: DataFiles): WrongDisk | null {
    const draw = this.#random.below(100);
    if (draw < 45) return this.#foreignDisk(member, copy);
    if (draw < 70) return this.#lostLog(member);
    const others = otherVoters(member, this.#world);
    const other = others[this.#random.below(others.length)];
    const isOwn = draw < 90 || other === undefined;
    const files = isOwn ? copy : filesOf(other);
    if (!this.#isRevealed(member, files) && !this.#hasOnlyWhatAllHave(member)) return null;
    const kind = isOwn ? 'an older disk' : "another member's disk";
    // The other member may have a foreign disk itself.
    const isForeign = !isOwn && other.isDamaged;
    const hasOwnWrites = !isOwn && other.hasOwnWrites;
    const install = (): void => {
      replaceFiles(member, files);
      member.hasOwnWrites = hasOwnWrites;
    };
    return { kind, isForeign, install };
  }

  /** The oldest snapshot of a copy under another name, with or without a history id. */
  #foreignDisk(member: EnsembleMember, copy: DataFiles): WrongDisk | null {
    const random = this.#random;
    const world = this.#world;
    // Observers are not recorded, so only a digest or an id tells their disk from the right one.
    const hasId = random.percent(50) || !world.configurations.isVoter(member.id);
    if (!this.#isKeeper(member)) return null;
    const newest = Math.max(...world.members.map(({ epoch }) => epoch));
    const epoch =
      newest + (random.percent(40) ? 0 : 1 + random.below(random.percent(50) ? 3 : 100));
    // In the same epoch, the zxid is one that the ensemble has, or will have soon.
    const near = epoch === newest ? Math.max(0, (world.agreed.lastZxid % 2 ** 32) - 2) : 0;
    const files = restored(copy, epoch, near + random.below(5));
    const all = world.members.map(({ id }) => id);
    const identity = { id: drawHistoryId(random), isFinal: true, joined: all, keepers: all };
    const install = (): void => {
      replaceFiles(member, files);
      const directories = { snapshots: member.snapshotDirectory, logs: member.logDirectory };
      member.disk.makeDirectory(directories.logs);
      if (hasId) writeHistoryRecord(member.disk, directories, { ...noRecord, ...identity, epoch });
    };
    return { kind: hasId ? 'a foreign disk' : 'a disk without an id', isForeign: true, install };
  }

  #lostLog(member: EnsembleMember): WrongDisk | null {
    const { logDirectory, snapshotDirectory } = member;
    if (recordOf(member) === null) return null;
    if (logDirectory !== snapshotDirectory && this.#random.percent(30)) {
      const install = (): void => member.disk.removeDirectory(logDirectory);
      return { kind: 'an empty directory of logs', install };
    }
    // Without its newest log, a disk is an older one. That log may be one without a record.
    const spared = this.#hasOnlyWhatAllHave(member) ? 0 : 2;
    if (listLogs(member.disk, logDirectory).length <= spared) return null;
    const draw = this.#random.below(2 ** 16);
    const install = (): void => {
      const logs = listLogs(member.disk, logDirectory)
        .reverse()
        .slice(spared, spared + 3);
      const log = logs[draw % logs.length];
      if (log !== undefined) member.disk.remove(log.path);
    };
    return { kind: 'lost a log', install };
  }

  #isKeeper(member: EnsembleMember): boolean {
    return isKnownToAll(member, this.#world, ({ keepers }) => keepers.includes(member.id));
  }

  /** Whether every quorum has a voter that can tell these files from the member's latest ones. */
  #isRevealed(member: EnsembleMember, files: DataFiles): boolean {
    const copy = readHistoryRecord({ readSmallFile: () => files.get('historyId') ?? null }, '');
    if (copy === null || copy.owner === null || member.isJava) return false;
    const epoch = copy.owner === member.id ? copy.epoch : 0;
    return isKnownToAll(member, this.#world, ({ id, memory }) => {
      return id === copy.id && (memory[member.id] ?? 0) > epoch;
    });
  }

  /** Whether every other voter has all that a member has promised and acknowledged. */
  #hasOnlyWhatAllHave(member: EnsembleMember): boolean {
    const own = member.replica?.member?.context;
    if (own === undefined || !this.#isKeeper(member)) return false;
    return otherVoters(member, this.#world).every(({ replica, isDamaged }) => {
      const its = replica?.member?.context;
      if (its === undefined || isDamaged || its.durableZxid < own.durableZxid) return false;
      const { acceptedEpoch, currentEpoch } = its.epochs;
      return acceptedEpoch >= own.epochs.acceptedEpoch && currentEpoch >= own.epochs.currentEpoch;
    });
  }
}

/** The oldest snapshot of a backup under another name, as tools restore it. */
function restored(backup: DataFiles, epoch: number, counter: number): DataFiles {
  const zxidOf = (name: string): number => Number.parseInt(name.slice(9), 16);
  const snapshots = [...backup.keys()].filter((name) => /^snapshot\.[0-9a-f]+(\.gz)?$/.test(name));
  const [oldest] = snapshots.sort((a, b) => zxidOf(a) - zxidOf(b));
  const bytes = backup.get(oldest ?? '');
  demand(bytes !== undefined, 'a member has a snapshot', () => [...backup.keys()].join());
  return new Map([
    [snapshotFileName(asZxid(makeZxid(epoch, counter)), compressionOf(oldest ?? '')), bytes],
    ['currentEpoch', utf8(String(epoch))],
    ['acceptedEpoch', utf8(String(epoch))],
  ]);
}
