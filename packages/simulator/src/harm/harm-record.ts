import { Violation } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import type { LockHolder } from '../liveness/lock-holder.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { AllowedCost, CostException, CoveredSessions } from './allowed-costs.ts';

/** A session or a connection that a client has lost. */
interface Loss {
  readonly whose: keyof CoveredSessions;
  readonly isOfLeader: boolean;
  readonly timeoutMs: number;
  readonly text: string;
}

/** Records what a fault costs from now on, and compares that with what it may cost. */
export class HarmRecord {
  readonly lostSessions: Loss[] = [];
  readonly lostConnections: Loss[] = [];
  newLeaders = 0;
  readonly #world: EnsembleWorld;
  readonly #beganMs: number;
  /** The processes that run at the start, and when each has last loaded a tree. */
  readonly #trees: { member: EnsembleMember; lives: number; loadedMs: number | null }[];
  #hasFaultyLed = false;
  #leaderStayedMs = Infinity;
  #withoutWritesMs = 0;

  constructor(world: EnsembleWorld, faulty: EnsembleMember, holders: readonly LockHolder[]) {
    const { leader } = world;
    this.#world = world;
    this.#beganMs = world.nowMs();
    this.#trees = world.members
      .filter(({ isServing }) => isServing)
      .map((member) => ({ member, lives: member.lives, loadedMs: loadedMsOf(member) }));
    world.onMoment = (member, moment) => {
      const isNewLeader = moment === 'role begun' && member.role === 'leading';
      if (isNewLeader) this.newLeaders++;
      if (isNewLeader && member === faulty) this.#hasFaultyLed = true;
      if (isNewLeader || (moment === 'role ended' && member === leader))
        this.#leaderStayedMs = Math.min(this.#leaderStayedMs, this.elapsedMs);
    };
    for (const holder of holders) {
      const lossOf = (text: string): Loss => ({
        whose: holder.firstMember === faulty ? 'own' : 'others',
        isOfLeader: holder.firstMember === leader,
        timeoutMs: holder.timing.timeoutMs,
        text: `${text} after ${this.elapsedMs} ms`,
      });
      holder.onSessionLost = (text) => this.lostSessions.push(lossOf(text));
      holder.onDisconnected = (text) => this.lostConnections.push(lossOf(text));
    }
  }

  get elapsedMs(): number {
    return Math.round(this.#world.nowMs() - this.#beganMs);
  }

  /** Records that no write has succeeded from that time until now. */
  noteLastWrite(ms: number): void {
    const waitedMs = this.#world.nowMs() - Math.max(ms, this.#beganMs);
    this.#withoutWritesMs = Math.max(this.#withoutWritesMs, waitedMs);
  }

  /** @throws Violation of the most important promise that is broken. It also names the others. */
  check(fault: string, promised: AllowedCost, roundTripsMs: number): void {
    const { exceptions = [] } = promised;
    const findingsWith = (granted: readonly CostException[]): Finding[] => {
      const allowed = { ...promised };
      for (const [, cost] of granted) Object.assign(allowed, cost);
      return this.#findings(allowed, roundTripsMs);
    };
    demandNone(fault, findingsWith(exceptions));
    for (const [id] of exceptions) {
      const findings = findingsWith(exceptions.filter(([other]) => other !== id));
      if (findings.length > 0 && !this.#world.allowances.allow(id)) demandNone(fault, findings);
    }
  }

  #findings(allowed: AllowedCost, roundTripsMs: number): Finding[] {
    const [leastLeaders, mostLeaders] = allowed.newLeaders;
    const [stayedMs, waitedMs] = [this.#leaderStayedMs, this.#withoutWritesMs];
    const loader = this.#trees.find(({ member, lives, loadedMs }) => {
      return member.isUp && member.lives === lives && loadedMsOf(member) !== loadedMs;
    })?.member;
    const isLeaderCutOff = allowed.isLinkToLeaderBad === true && this.#hasFaultyLed;
    const lostConnections = this.lostConnections.map(
      (loss): Loss => (isLeaderCutOff && loss.isOfLeader ? { ...loss, whose: 'own' } : loss),
    );
    const findings = {
      'no session is lost needlessly': describeCovered(this.lostSessions, allowed.keepSession),
      'a working leader stays': stayedMs < allowed.leaderStaysMs && `it ends after ${stayedMs} ms`,
      'one election is enough': this.newLeaders > mostLeaders && `${this.newLeaders} new leaders`,
      'a handover has a successor': this.newLeaders < leastLeaders && 'no new leader',
      'writes succeed again in time':
        waitedMs > allowed.withoutWritesMs + roundTripsMs && `none for ${waitedMs} ms`,
      'a member keeps its tree':
        loader !== undefined && `${loader.id} has loaded a snapshot or its files`,
      'no client is disconnected needlessly': describeCovered(
        lostConnections,
        allowed.stayConnected,
      ),
    };
    return Object.entries(findings).filter((entry): entry is Finding => entry[1] !== false);
  }
}

/** A broken promise, and how it was broken. */
type Finding = [rule: string, text: string];

function demandNone(fault: string, [first, ...others]: readonly Finding[]): void {
  if (first === undefined) return;
  const texts = [first[1], ...others.map(([rule, text]) => `${rule}: ${text}`)];
  throw new Violation(`${first[0]} (${fault})`, texts.join('\n  '));
}

function loadedMsOf({ replica }: EnsembleMember): number | null {
  return replica?.member?.context.database.loadedMs ?? null;
}

/** Describes the losses that break a promise; false if there is none. */
function describeCovered(losses: readonly Loss[], covered: CoveredSessions): string | false {
  const broken = losses.filter(({ whose, timeoutMs }) => timeoutMs >= covered[whose]);
  return broken.length > 0 && `${broken[0]?.text}, ${broken.length} in all`;
}
