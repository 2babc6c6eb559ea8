import type { Lease, LostWhen } from '@meerkat/client/recipes';
import type { RecipeProcess } from './recipe-process.ts';
import type { RecipeScenario } from './recipe-scenario.ts';
import type { WatchedZnode } from './server-truth.ts';

/** The part of a lease that the ledger checks. */
export type CheckedLease = Pick<Lease, 'path' | 'token'>;

/** A lease that a recipe has granted to a process. */
export interface GrantedLease extends WatchedZnode {
  readonly holder: string;
  readonly kind: string;
  /** The holder has begun to release the lease. */
  isReleased: boolean;
  /** Infinity while its znode exists. */
  deletedMs: number;
}

/** The longest latency that `drawRecipeSettings` gives a link. */
const latencyMsMax = 10;

/** Whether leases may exist at the same time. */
export type Compatible = (leases: readonly GrantedLease[]) => boolean;

/**
 * Checks all leases of one path, by what the holders know and by the trees of the members:
 *
 * - When a lease is granted, no conflicting lock node exists on the server.
 * - A lock node is deleted only by its holder or with the holder's session.
 * - Tokens are unique. A resource that rejects smaller tokens never rejects a client whose lock
 *   node exists. A holder that acts too late may overlap with the next one, but has no effect.
 */
export class LeaseLedger {
  readonly #scenario: RecipeScenario;
  readonly #compatible: Compatible;
  readonly #isFenced: boolean;
  #leases: GrantedLease[] = [];
  readonly #tokens = new Map<string, string>();
  /** The greatest token that the resource has seen. */
  #fence = 0;

  /**
   * @param isFenced true if there is one holder at a time, so that the resource rejects smaller
   *   tokens
   */
  constructor(scenario: RecipeScenario, compatible: Compatible, isFenced: boolean) {
    this.#scenario = scenario;
    this.#compatible = compatible;
    this.#isFenced = isFenced;
  }

  /** A recipe has granted a lease. */
  acquired(process: RecipeProcess, lease: CheckedLease, kind = 'lock'): GrantedLease {
    const scenario = this.#scenario;
    const { path } = lease;
    const czxid = Number(lease.token);
    const { alias } = process;
    const granted: GrantedLease = {
      path,
      czxid,
      kind,
      holder: alias,
      sessionId: process.zk.sessionId,
      isReleased: false,
      deletedMs: Infinity,
      onDeleted: (isSessionOver) => {
        granted.deletedMs = scenario.host.nowMs();
        scenario.demand(granted.isReleased || isSessionOver, 'only the holder ends a lease', () => {
          return `${path} of ${alias} was deleted although its session lives`;
        });
      },
    };
    scenario.logEvent(`${alias} holds ${kind} ${path}, token ${czxid}`);
    scenario.count('leases');
    const user = `${path} of ${alias}`;
    const known = this.#tokens.get(`${czxid} ${path}`);
    scenario.demand(known === undefined || known === user, 'tokens are unique', () => {
      return `${czxid}: ${known} and ${user}`;
    });
    this.#tokens.set(`${czxid} ${path}`, user);
    scenario.host.truth.watch(granted);
    const others = this.#leases.filter((one) => one.path !== path || one.czxid !== czxid);
    const present = others.filter((other) => !scenario.host.truth.isDeleted(other));
    this.#leases = [...present, granted];
    const together = scenario.host.truth.isDeleted(granted) ? present : this.#leases;
    scenario.demand(this.#compatible(together), 'mutual exclusion', () => {
      const holders = together.map(
        (one) => `${one.holder} (${one.kind} ${one.path}, ${one.czxid})`,
      );
      return `${alias} gets a lease while these exist: ${holders.join(', ')}`;
    });
    return granted;
  }

  /**
   * Checks a lease whose holder has just been told that it is held. The promise assumes that the
   * holder could hear its member; see the leases in `docs/reference/guarantees.md`. A holder that
   * outlasts disconnections learns late of an operator's end of its session; see the limits of
   * locks in `docs/reference/recipes.md`.
   */
  checkClaim(process: RecipeProcess, granted: GrantedLease, lostWhen: LostWhen): void {
    const { host } = this.#scenario;
    const { sessionTimeoutMs } = process.zk;
    if (granted.isReleased || !host.truth.isDeleted(granted)) return;
    const isImpaired = host.nowMs() - host.impairedMs < sessionTimeoutMs;
    if (isImpaired && host.allowances.allow('claim-after-fault')) return;
    const mayLearnLate = lostWhen === 'expired' && host.truth.isEndedByOperator(granted.sessionId);
    const arrivalMs = granted.deletedMs + host.conditions.distanceMs + latencyMsMax;
    const noticedMs = Math.max(arrivalMs, process.pausedUntilMs);
    const isInTime = mayLearnLate && host.nowMs() <= noticedMs + sessionTimeoutMs / 3;
    const isAllowed = isInTime && host.allowances.allow('claim-after-block');
    this.#scenario.demand(isAllowed, 'a lost lease is not claimed', () => {
      return `${granted.holder} is told that it holds ${granted.path}`;
    });
  }

  /** The holder begins to release a lease. */
  releasing(granted: GrantedLease): void {
    granted.isReleased = true;
    this.#scenario.logEvent(`${granted.holder} releases ${granted.path}`);
  }

  /** A process begins to release all its leases. */
  releasingAll(process: RecipeProcess): void {
    for (const one of this.#leases) if (one.holder === process.alias) one.isReleased = true;
  }

  /**
   * A request of a holder arrives at the resource, possibly late. Returns whether it is accepted.
   */
  use(granted: GrantedLease): boolean {
    if (!this.#isFenced) return true;
    const scenario = this.#scenario;
    if (granted.czxid >= this.#fence) {
      this.#fence = granted.czxid;
      scenario.count('accepted');
      return true;
    }
    scenario.count('rejected');
    scenario.demand(
      scenario.host.truth.isDeleted(granted),
      'the resource accepts the current holder',
      () => {
        return `${granted.holder} has ${granted.czxid}, the resource has seen ${this.#fence}`;
      },
    );
    return false;
  }
}

/** One holder at a time. */
export const exclusive: Compatible = (leases) => leases.length <= 1;

/** One writer or any number of readers. */
export const sharedByReaders: Compatible = (leases) =>
  leases.length <= 1 || leases.every(({ kind }) => kind === 'read');
