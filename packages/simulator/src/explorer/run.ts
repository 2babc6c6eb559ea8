/** Takes steps on the real engine: lets their effects settle, writes, and asks the oracle. */
import { forkSkippedEpochs } from '@meerkat/engine';
import { filesOf } from '../ensemble/data-files.ts';
import { visit } from '../ensemble/made-disks.ts';
import { type EnsembleMember, ProcessDied } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { operate } from './operator.ts';
import { checkAbsent, checkService, checkWait, hasTwoEnsembles, type Result } from './oracle.ts';
import type { Step } from './scenario.ts';
import { type SavedSite, Site, tickTimeMs } from './site.ts';
import { type Content, type Mark, machineOf, missingIn } from './truth.ts';

/** Longer than an election. */
const glanceMs = 300;
/** Longer than `initLimit`, after which a member gives up a leader. */
const waitMs = 11 * tickTimeMs;
/** The time that a member gets before its wait is a fault: twice the longest pause of its votes. */
const patienceMs = 130_000;

export class Run {
  site: Site;
  /** The last state in which all members were down. */
  saved: SavedSite;
  /** The disk writes of all members in the last step, before the write of the client. */
  diskWriteCount = 0;
  /** The member that has lost its power last. */
  crashedId: number | null = null;
  /** Receives the notices of the members. */
  onNotice: (line: string) => void = () => {};
  #crashAt = 0;

  constructor(saved: SavedSite) {
    this.saved = saved;
    this.site = this.#load();
  }

  async take(step: Step): Promise<Result> {
    const { site } = this;
    site.stepCount += 1;
    this.diskWriteCount = 0;
    this.#crashAt = step.crashAt ?? 0;
    let result: Result;
    try {
      await operate(site, step).catch((error: unknown) => this.#cutPower(error));
      result = this.#settle(step);
    } catch (error) {
      if (error instanceof Error) this.onNotice(error.stack ?? error.message);
      result = { rows: [], faults: [`an error: ${String(error)}`] };
    }
    if (site.cluster.ended.splice(0).length > 0) result.faults.unshift('a member stops itself');
    for (const line of site.cluster.takeNotices()) this.onNotice(line);
    this.#recordMeetings();
    // A replay continues from the files as well, so that it is the run of the search.
    if (site.up.length === 0) {
      this.saved = site.save();
      this.site = this.#load();
    }
    return { rows: [...new Set(result.rows)], faults: [...new Set(result.faults)] };
  }

  #load(): Site {
    const site = new Site(this.saved);
    for (const member of site.cluster.members) {
      member.onDiskOperation = ({ kind }) => {
        if (kind === 'read' || this.#crashAt < 0) return;
        if (++this.diskWriteCount === this.#crashAt) throw new ProcessDied(member, 'power');
      };
    }
    return site;
  }

  #cutPower(error: unknown): void {
    if (!(error instanceof ProcessDied)) throw error;
    error.member.crash('power');
    this.crashedId = error.member.id;
    this.site.truth.hasCrashed = true;
    // The decision may or may not have had its effect.
    machineOf(this.site.truth, error.member.id).isAccepting = false;
  }

  #settle({ kind }: Step): Result {
    const { site } = this;
    // A waiting member looks for a decision once in a second.
    this.#advance(kind === 'accept' || kind === 'discard' ? 1000 + glanceMs : glanceMs);
    if (site.up.length > 1 || site.leader !== undefined) this.#advanceUntilAllServe(waitMs);
    if (this.#checkWaits().faults.length > 0) this.#advanceUntilAllServe(patienceMs);
    this.#crashAt = -1;
    if (hasTwoEnsembles(site.scene)) return { rows: ['twoEnsembles'], faults: [] };
    const waits = this.#checkWaits();
    if (site.leader === undefined) return waits;
    const { rows, faults } = this.#write(site.leader);
    return { rows: [...rows, ...waits.rows], faults: [...faults, ...waits.faults] };
  }

  #advanceUntilAllServe(msMax: number): void {
    const { site } = this;
    const isDone = (): boolean => {
      const voters = site.leader === undefined ? [] : site.look(site.leader).voters;
      const count = site.up.filter(({ id }) => voters.includes(id)).length;
      return 2 * count > voters.length && site.up.every(({ isServing }) => isServing);
    };
    for (let ms = 0; ms < msMax && !isDone(); ms += glanceMs) this.#advance(glanceMs);
  }

  #advance(ms: number): void {
    try {
      this.site.cluster.advance(ms);
    } catch (error) {
      this.#cutPower(error);
      this.site.cluster.advance(ms);
    }
  }

  #checkWaits(): Result {
    const { scene, leader } = this.site;
    if (leader === undefined) return checkWait(scene);
    return checkAbsent(scene, this.site.look(leader), this.#servedBy(leader));
  }

  /** Writes, checks the trees, and records that the serving members have them. */
  #write(leader: EnsembleMember): Result {
    const { cluster, truth, scene, stepName, copies } = this.site;
    const writes = visit(cluster, leader, create(`/${stepName}`));
    const served = { ...this.#servedBy(leader), writes };
    const result = checkService(scene, served);
    const serving = this.site.up.filter(({ isServing }) => isServing);
    const compared = result.rows.includes('otherProgram') ? [] : serving;
    // A member that has followed since the last write is not read again.
    for (const member of compared.filter((each) => each !== leader)) {
      const { content } = machineOf(truth, member.id);
      const hasFollowed = content.origin === 'own' && content.writes === truth.promised;
      if (hasFollowed && content.epoch === served.epoch) continue;
      if (visit(cluster, member).join() !== writes.join()) {
        result.faults.push('two members serve different trees');
      }
    }
    cluster.advance(10);
    const withoutId = serving.filter(
      ({ id, runsJava }) => runsJava && machineOf(truth, id).lacksId,
    );
    const isIdGivenUp = 2 * withoutId.length > this.site.look(leader).voters.length;
    for (const member of serving) {
      const machine = machineOf(truth, member.id);
      const isOfOtherProgram = leader.runsJava || member.runsJava;
      const logLength = member.lastProcessedZxid % 2 ** 32;
      machine.content = { ...served, logLength, owner: member.id, isOfOtherProgram };
      machine.hasServed = true;
      machine.isAccepting = false;
      machine.lacksId &&= member.runsJava && !isIdGivenUp;
      const { latest, 'older-epoch': before } = copies.get(member.id) ?? {};
      copies.set(member.id, {
        latest: { files: filesOf(member), content: machine.content },
        older: latest,
        'older-epoch': latest?.content.epoch === served.epoch ? before : latest,
      });
    }
    const lost = result.rows.includes('olderCopy') ? missingIn(writes, truth.promised) : [];
    truth.lostByCopy = missingIn(writes, [...truth.lostByCopy, ...lost]);
    truth.promised = writes;
    truth.marks = served.marks;
    truth.voters = this.site.look(leader).voters;
    return result;
  }

  /** Returns the history that a leader gives to its members, with its former writes. */
  #servedBy(leader: EnsembleMember): Content {
    const { scene, truth, stepName } = this.site;
    const content = this.#historyOf(leader);
    const { epoch } = leader;
    const { voters } = this.site.look(leader);
    const serving = scene.running.filter((each) => each.isServing).map(({ machine }) => machine.id);
    const seen = serving.filter((id) => voters.includes(id)).map((id) => [id, epoch] as const);
    const isContinued = content.marks.length > 0 && content.marks.join() === truth.marks.join();
    const isFork = epoch - content.epoch >= forkSkippedEpochs;
    const mark: Mark = [epoch, stepName];
    return {
      ...content,
      origin: 'own',
      id: content.id ?? stepName,
      marks: isContinued && !isFork ? content.marks : [...content.marks, mark],
      epoch,
      memory: { ...content.memory, ...(!leader.runsJava && Object.fromEntries(seen)) },
      givenUp: null,
    };
  }

  /**
   * Before a crash, a leader may have got the history of a follower without being seen to serve.
   */
  #historyOf(leader: EnsembleMember): Content {
    const { scene, truth } = this.site;
    const { content } = machineOf(truth, leader.id);
    if (!truth.hasCrashed || content.id !== null) return content;
    const contents = scene.running.flatMap((each) => (each.isServing ? each.machine.content : []));
    return contents.find(({ id }) => id !== null) ?? content;
  }

  #recordMeetings(): void {
    const { cluster, met, up } = this.site;
    const now = up.map((other) => [other.id, other.isServing] as const);
    for (const { id, isUp, isServing } of cluster.members) {
      const isWaiting = isUp && !isServing;
      met.set(id, new Map(isWaiting ? [...(met.get(id) ?? []), ...now] : []));
    }
  }
}
