/**
 * Starts members with wrong disks: an older copy of their own, a copy of another member's, or a
 * restored backup with other epochs and zxids. These disks have forgotten promises or never made
 * them, so no protocol can tolerate every use of them. The rule is: an ensemble that is healthy
 * when the disk appears keeps everything, despite any later fault.
 *
 * Records which members have a wrong disk, and replaces it by an empty one in the end.
 */
import { snapshotFileName } from '@meerkat/engine';
import { asZxid, formatZxid, makeZxid, utf8 } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { SeededRandom } from '../world/seeded-random.ts';
import { demand } from '../world/violation.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/** The files of a member's data directories, by name. */
export type DataFiles = ReadonlyMap<string, Uint8Array>;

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
    const { voters, spares, digests } = world.settings;
    // The other voters have to be a quorum, and to stay one. Only digests tell two histories with
    // the same zxids apart.
    this.#isOn = voters >= 3 && spares === 0 && random.percent(50) && digests;
  }

  /** May replace a disk if the ensemble is healthy. */
  act(): void {
    const { members } = this.#world;
    const member = members[this.#random.below(members.length)];
    if (!this.#isOn || member === undefined) return;
    const isWell = members.every(({ isServing }) => isServing);
    if (!isWell || !this.#world.mayLoseDisk(member)) return;
    const copy = this.#copies.get(member);
    if (copy === undefined) for (const each of members) this.#copies.set(each, filesOf(each));
    else if (this.#random.percent(60)) this.#replace(member, copy);
  }

  /** Gives members with a foreign disk an empty one, as an operator does. */
  stop(): void {
    for (const member of this.#foreign) this.#wipe(member);
  }

  #replace(member: EnsembleMember, copy: DataFiles): void {
    const world = this.#world;
    const others = world.members.filter((each) => each !== member);
    this.#calm();
    member.crash('power');
    world.logEvent(`${member.id} crashes and will restart on another disk`);
    const isReady = (): boolean => {
      const epoch = world.leader?.epoch;
      return others.every((each) => {
        return each.isServing && !each.isPaused && each.epoch === epoch;
      });
    };
    // A member that lost its peer earlier may notice only now.
    world.runFor(2 * world.tickTimeMs);
    for (let ticks = 0; ticks < 30 && !isReady(); ticks++) world.runFor(world.tickTimeMs);
    if (member.isUp) return;
    if (!isReady() || !world.mayLoseDisk(member)) return world.start(member);
    const [kind, files, isForeign] = this.#draw(others, copy);
    world.loseDisk(member, () => replaceFiles(member, files));
    world.logEvent(`${member.id} has ${kind}`);
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#startOnDisk(member, isForeign);
  }

  /** The ensemble sees the disk without any other fault. */
  #startOnDisk(member: EnsembleMember, isForeign: boolean): void {
    const world = this.#world;
    const { leader, exhaustedEpochs } = world;
    world.start(member);
    world.runFor(3 * world.tickTimeMs);
    const isExpected = world.leader === leader || world.exhaustedEpochs > exhaustedEpochs;
    demand(isExpected, 'a foreign disk does not depose the leader', () => world.describeMembers());
    if (!isForeign) return;
    this.#waitUntilMet(member);
    this.#foreign.add(member);
    world.after(this.#random.below(60 * world.tickTimeMs), () => this.#wipe(member));
  }

  /**
   * A foreign disk can win the vote of a member that has never met it. A network that still flaps
   * can delay the meeting by the timeout of a connection.
   */
  #waitUntilMet({ id }: EnsembleMember): void {
    const world = this.#world;
    const voters = world.members.filter((each) => each.isVoter && each.id !== id);
    const hasMet = ({ replica }: EnsembleMember): boolean =>
      replica?.member?.context.foreignVoters.isForeignLearner(id, Infinity) === true;
    for (let ticks = 0; ticks < 60 && !voters.every(hasMet); ticks++)
      world.runFor(world.tickTimeMs);
  }

  #wipe(member: EnsembleMember): void {
    // It may have joined since: the ensemble has reached its epoch.
    if (!this.#foreign.delete(member) || member.isServing) return;
    this.#world.loseDisk(member, () => member.wipe());
  }

  /** Ends all faults and prevents new ones. */
  #calm(): void {
    this.#world.fabric.heal();
    for (const member of this.#world.members) {
      member.crashAfter(0, 'kill');
      member.diskFault = () => null;
      member.diskDelayMs = 0;
      // A paused leader is replaced regardless of the disk.
      member.resume();
    }
  }

  #draw(
    others: readonly EnsembleMember[],
    copy: DataFiles,
  ): readonly [kind: string, files: DataFiles, isForeign: boolean] {
    const random = this.#random;
    const other = others[random.below(others.length)] as EnsembleMember;
    if (random.percent(20)) return ['an older disk', copy, false];
    if (random.percent(25)) return ["another member's disk", filesOf(other), false];
    const epoch = this.#world.leader?.epoch ?? 0;
    if (random.percent(40)) {
      // Epoch and zxid are ones that the ensemble has, or will have soon.
      const counter = Math.max(0, (other.lastProcessedZxid % 2 ** 32) + random.below(5) - 2);
      return ['a disk with its epoch', restored(copy, epoch, counter), false];
    }
    const later = epoch + 1 + random.below(random.percent(50) ? 3 : 100);
    return ['a disk with a later epoch', restored(copy, later, random.below(3)), true];
  }
}

/** Returns the durable files in all directories of a member. */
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
  const { dataDir, dataLogDir } = member.config;
  for (const [name, bytes] of files) {
    const directory = name.startsWith('log.') ? dataLogDir : dataDir;
    member.disk.place(`${directory}/version-2/${name}`, bytes);
  }
}

/** The oldest snapshot of a backup under another name, as tools restore it. */
function restored(backup: DataFiles, epoch: number, counter: number): DataFiles {
  const zxid = asZxid(makeZxid(epoch, counter));
  const zxidOf = (name: string): number => Number.parseInt(name.slice(9), 16);
  const snapshots = [...backup.keys()].filter((name) => /^snapshot\.[0-9a-f]+$/.test(name));
  const [oldest] = snapshots.sort((a, b) => zxidOf(a) - zxidOf(b));
  const bytes = backup.get(oldest ?? '');
  demand(bytes !== undefined, 'a member has a snapshot', () => formatZxid(zxid));
  return new Map([
    [snapshotFileName(zxid, 'none'), bytes],
    ['currentEpoch', utf8(String(epoch))],
    ['acceptedEpoch', utf8(String(epoch))],
  ]);
}
