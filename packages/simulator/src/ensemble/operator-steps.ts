/**
 * Takes the steps of an operator at any moment, beside all other faults. The explorer searches the
 * same steps exhaustively, but only among members that have come to rest.
 */
import { isLossDecided } from '@meerkat/engine';
import type { SeededRandom } from '@meerkat/world';
import { durableEnd } from '../checkers/durable-end.ts';
import { readEpoch } from '../checkers/leadership-checker.ts';
import { setBlocked } from '../faults/fault.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { isKnownToAll, replaceFiles } from './data-files.ts';
import type { EnsembleWorld } from './ensemble-world.ts';
import { filesAfterRunAlone, makeFirstFiles, rewriteAsRelease030 } from './made-disks.ts';
import { OtherLists } from './other-lists.ts';
import type { ReplacedDisks } from './replaced-disks.ts';
import { acceptShownLoss } from './shown-loss.ts';

export class OperatorSteps {
  /** How often each step was taken, apart from those that `ReplacedDisks` counts. */
  readonly counts: Map<string, number> = new Map();
  readonly #random: SeededRandom;
  readonly #world: EnsembleWorld;
  readonly #disks: ReplacedDisks;
  readonly #isOn: boolean;
  readonly #lists: OtherLists;
  readonly #hasPriorities: boolean;

  constructor(random: SeededRandom, world: EnsembleWorld, disks: ReplacedDisks) {
    this.#random = random;
    this.#world = world;
    this.#disks = disks;
    const { voters } = world.settings;
    this.#isOn = voters >= 3 && random.percent(30);
    this.#hasPriorities = random.percent(25);
    this.#lists = new OtherLists(random, world);
  }

  /** May take a step. */
  act(): void {
    const { members } = this.#world;
    const member = members[this.#random.below(members.length)];
    if (member === undefined || member.isDamaged) return;
    if (this.#hasPriorities && this.#random.percent(15))
      this.#setPriority(member, this.#random.below(3));
    if (!this.#isOn) return;
    const draw = this.#random.below(100);
    if (draw < 15) this.#giveFirstFiles(member);
    else if (draw < 30) this.#runAlone(member);
    else if (draw < 40) this.#runRelease030(member);
    else if (draw < 65) this.#changeLists();
    else if (draw < 70) this.#lists.takeBack([member]);
    else this.#loseMajority();
  }

  /** Gives all members the list of the ensemble, and takes their priorities away. */
  stop(): void {
    this.#lists.takeBack(this.#world.members);
    for (const member of this.#world.members) this.#setPriority(member, 0);
  }

  #giveFirstFiles(member: EnsembleMember): void {
    if (!this.#hasJoined(member)) return;
    const files = makeFirstFiles(false);
    const install = (): void => {
      replaceFiles(member, files);
      member.hasOwnWrites = true;
    };
    this.#disks.give(member, { kind: 'its first files', install });
  }

  #runAlone(member: EnsembleMember): void {
    if (!this.#hasJoined(member) || member.hasDamagedFiles) return;
    const install = (): void => {
      replaceFiles(member, filesAfterRunAlone(member, create(`/alone${member.lives}`)));
      member.hasOwnWrites = true;
    };
    this.#disks.give(member, { kind: 'run as a standalone server', isForeign: true, install });
  }

  /**
   * That release forgets what tells a wrong disk from a right one, and the lists, so there must be
   * neither.
   */
  #runRelease030(member: EnsembleMember): void {
    const { members, configurations } = this.#world;
    if (members.some(({ isDamaged }) => isDamaged) || configurations.otherLists.length > 0) return;
    this.#world.crash(member, 'power');
    rewriteAsRelease030(member);
    this.#note('a run of 0.3.0', `${member.id} has run 0.3.0`);
  }

  /** Half of the time, the members with the new lines do not hear the others for a while. */
  #changeLists(): void {
    const world = this.#world;
    const hosts = this.#lists.change().map(({ host }) => host);
    if (hosts.length === 0) return;
    const isApart = this.#random.percent(50);
    this.#note('another list', `${hosts.join()} have another list${isApart ? ', apart' : ''}`);
    if (!isApart) return;
    const others = world.members.flatMap(({ host }) => (hosts.includes(host) ? [] : host));
    setBlocked(world, hosts, others, true);
    world.after(this.#random.below(15 * world.tickTimeMs), () =>
      setBlocked(world, hosts, others, false),
    );
  }

  #setPriority(member: EnsembleMember, leaderPriority: number): void {
    const { ensemble } = member.config;
    if (ensemble === null || member.isJava) return;
    if (leaderPriority === ensemble.leaderPriority) return;
    this.#world.crash(member, 'kill');
    const limits = { ...ensemble.limits, preferredAfterMs: this.#world.tickTimeMs };
    member.config = { ...member.config, ensemble: { ...ensemble, leaderPriority, limits } };
    this.#note('a priority', `${member.id} has the priority ${leaderPriority}`);
  }

  /**
   * Empties the disks of a majority. The voter with the longest history keeps its disk, so the loss
   * that its operator accepts is none, and the checkers still demand every write.
   */
  #loseMajority(): void {
    const world = this.#world;
    const { members, settings, configurations } = world;
    // With `db.autocreate`, or beside ZooKeeper, an empty majority founds another history.
    if (settings.dbAutocreate || settings.spares > 0) return;
    if (members.some((each) => each.isDamaged || each.isJava || each.otherList !== null)) return;
    if (world.agreed.length === 0) return;
    const voters = members.filter(({ id }) => configurations.isVoter(id));
    for (const voter of voters) world.crash(voter, 'power');
    const [survivor, ...others] = voters.sort(byLongestHistory);
    if (survivor === undefined) return;
    while (others.length > Math.floor(voters.length / 2) + 1) {
      others.splice(this.#random.below(others.length), 1);
    }
    for (const voter of others) world.damageDisk(voter, () => voter.wipe());
    this.#note('an accepted loss', `${others.map(({ id }) => id).join()} have empty disks`);
    this.#acceptLater(survivor, world.leadership.epochs);
  }

  /**
   * Repeats `accept-loss` until an epoch has a leader: a decision ends with its process, and one
   * from before the start waits for all voters.
   */
  #acceptLater(survivor: EnsembleMember, epochs: number): void {
    const world = this.#world;
    world.after(this.#random.below(4 * world.tickTimeMs), () => {
      if (world.leadership.epochs > epochs) return;
      const { disk, config } = survivor;
      if (survivor.isUp || !isLossDecided(disk, config.dataDir, 'accept')) {
        world.logEvent(`${survivor.id} is told to accept the loss`);
        acceptShownLoss(world, survivor);
      }
      this.#acceptLater(survivor, epochs);
    });
  }

  #hasJoined(member: EnsembleMember): boolean {
    return isKnownToAll(member, this.#world, ({ joined }) => joined.includes(member.id));
  }

  #note(kind: string, text: string): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#world.logEvent(text);
  }
}

function byLongestHistory(a: EnsembleMember, b: EnsembleMember): number {
  const byEpoch = readEpoch(b, 'currentEpoch') - readEpoch(a, 'currentEpoch');
  return byEpoch || durableEnd(b, undefined).zxid - durableEnd(a, undefined).zxid;
}
