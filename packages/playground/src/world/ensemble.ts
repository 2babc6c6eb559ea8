import {
  type AsyncClientHost,
  describeReason,
  type EnsembleMember,
  type EnsembleMemberEvents,
  MemberWorld,
  purgeFiles,
} from '@meerkat/simulator/browser';
import { type ProcessClock, SeededRandom, settlePromises } from '@meerkat/world';
import { nodeOn, Recorder } from '../recorder/recorder.ts';
import type { Scenario } from '../recording/actions.ts';
import { memberName } from '../recording/names.ts';
import { settingsOf } from './settings.ts';

/**
 * The members of a scenario with their clock, their network and their recorder. The same scenario
 * and actions give the same recording: time passes only on command, and all promises of clients
 * settle before the next event.
 */
export class Ensemble extends MemberWorld implements AsyncClientHost {
  readonly members: EnsembleMember[] = [];
  /** The time of the clock at the start of the recording. */
  readonly originMs = this.nowMs();
  readonly recorder: Recorder;
  readonly #random: SeededRandom;
  readonly #turnEnds: (() => void)[] = [];
  #isTouched = false;

  constructor(scenario: Scenario) {
    const random = new SeededRandom(scenario.seed);
    const settings = settingsOf(scenario);
    // The end of a process and the repair of a link are noticed soon: effects follow causes.
    super(settings, random, { resetMs: settings.latencyMs[1], redialMs: 100 });
    this.#random = random;
    const nodeOfHost = (host: string) => (host === operatorHost ? null : nodeOn(host));
    this.recorder = new Recorder(this, { originMs: this.originMs, nodeOfHost });
    for (let id = 1; id <= settings.voters + settings.observers; id++) {
      const member = this.newMember(id);
      if (!scenario.down?.includes(id)) this.start(member);
    }
  }

  /** Whether a client has run since the last `settle`. */
  get isTouched(): boolean {
    return this.#isTouched;
  }

  /** Size of the logs and snapshots of all members. */
  get fileBytes(): number {
    let bytes = 0;
    for (const { disk, logDirectory } of this.members) {
      for (const name of disk.list(logDirectory))
        bytes += disk.sizeBytes(`${logDirectory}/${name}`);
    }
    return bytes;
  }

  /** Returns the seed for a new process. */
  drawSeed(): number {
    return this.#random.below(2 ** 32);
  }

  /** Adds a member with an empty disk. It is down. */
  newMember(id: number): EnsembleMember {
    const member = this.createMember(id, this.drawSeed(), this.#memberEvents());
    this.members.push(member);
    return member;
  }

  /** Starts a member unless it is up. */
  start(member: EnsembleMember): void {
    if (!member.isUp) this.catchCrash(() => member.start());
  }

  /** Sets the additional latency between two hosts in both directions; `Infinity` cuts the link. */
  setLink(a: string, b: string, delayMs: number): void {
    const isCut = delayMs === Number.POSITIVE_INFINITY;
    for (const [from, to] of [
      [a, b],
      [b, a],
    ] as const) {
      this.fabric.setSlow(from, to, isCut ? 0 : delayMs);
      this.fabric.setBlocked(from, to, isCut);
    }
  }

  touch(): void {
    this.#isTouched = true;
  }

  atEndOfTurn(process: ProcessClock, callback: () => void): void {
    this.#turnEnds.push(() => {
      if (!process.isStopped) callback();
    });
  }

  /**
   * Waits until the clients have nothing left to do. A promise that settled later would depend on
   * where a command ends, and a replay would differ.
   */
  async settle(): Promise<void> {
    while (this.#isTouched) {
      await settlePromises();
      this.#isTouched = this.#turnEnds.length > 0;
      for (const endTurn of this.#turnEnds.splice(0)) endTurn();
    }
  }

  #memberEvents(): EnsembleMemberEvents {
    const { recorder } = this;
    const note = ({ id }: EnsembleMember, text: string, level: 'info' | 'fault' = 'info') =>
      recorder.add({ kind: 'notice', level, node: memberName(id), text });
    return {
      onApplied: () => {},
      onNotice: note,
      onRole: (member, role, { epoch, reason }) =>
        note(
          member,
          role === 'looking' ? `looking: ${describeReason(reason)}` : `${role} in epoch ${epoch}`,
        ),
      onSessionExpired: (_member, sessionId) =>
        recorder.add({ kind: 'sessionExpired', sessionId, client: recorder.ownerOf(sessionId) }),
      onSnapshotWritten: (member) =>
        this.after(0, () => purgeFiles(member, snapshotsKept, (text) => note(member, text))),
      onEnded: (member, why) => {
        note(member, why, 'fault');
        this.crash(member, 'kill');
      },
    };
  }
}

/** The host of the client that reconfigures the ensemble. It is not recorded. */
export const operatorHost = '10.0.0.1';

/** The default of `autopurge.snapRetainCount`. */
const snapshotsKept = 3;
