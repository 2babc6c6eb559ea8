import { defaultLimits } from '@meerkat/engine';
import type { SeededRandom } from '@meerkat/world';
import type { DrawnLimits } from '../members/drawn-limits.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';
import * as operations from '../model/operations.ts';
import { drawChurn, drawWideValue } from './edge-requests.ts';
import type { OpenOptions } from './simulated-client.ts';

/**
 * The requests of a greedy client: each is legal, and as long, as many or as expensive as the
 * limits allow. Only this client may be affected; other clients must be served as without it.
 */
export class GreedyWorkload {
  readonly #random: SeededRandom;
  readonly #hasEphemerals: boolean;
  readonly #dataBytesMax: number;
  readonly #partsMax: number;
  readonly #idsMax: number;
  readonly #edgeHabits: (() => readonly (ModelRead | ModelWrite)[])[] = [];

  constructor(
    random: SeededRandom,
    { areTight, limits, reachesEdges }: DrawnLimits,
    hasEphemerals: boolean,
  ) {
    this.#random = random;
    this.#hasEphemerals = hasEphemerals;
    const all = { ...defaultLimits, ...limits };
    // The default limit of a megabyte per frame would only slow the simulation.
    this.#dataBytesMax = areTight ? Math.min(all.frameBytesMax, 60_000) - requestBytes : 20_000;
    this.#partsMax = Math.min(all.multiOperationsMax, manyMax);
    this.#idsMax = Math.min(all.authIdsMax, 30);
    if (!reachesEdges) return;
    this.#edgeHabits.push(() => drawChurn(random, folder, hasEphemerals));
    // The events of long paths would exceed the small limits of other clients.
    if (!areTight) this.#edgeHabits.push(() => drawWideValue(random, folder));
  }

  /** Draws session options, sometimes with the maximum number of identities. */
  drawOpening(opening: OpenOptions): OpenOptions {
    const count = this.#random.percent(50) ? 0 : this.#random.below(this.#idsMax);
    const moreCredentials = Array.from({ length: count }, (_, i) => `${'greedy'.repeat(3)}${i}:me`);
    return { ...opening, canBeReadOnly: false, credentials: null, moreCredentials };
  }

  /**
   * Returns the requests of one turn.
   *
   * @param known the existing paths
   */
  drawBurst(known: Pick<ReadonlySet<string>, 'has'>): readonly (ModelRead | ModelWrite)[] {
    if (!known.has(folder)) {
      const acl = operations.acl('world', 'anyone');
      return [{ kind: 'create', type: 1, path: folder, data: null, acl, flags: 0 }];
    }
    const habits = [
      () => [this.#longWrite()],
      () => [this.#longMulti()],
      () => this.#manyWatches(),
      () => this.#manyRequests(),
      () => this.#manySyncs(),
      () => [this.#tidying()],
      ...this.#edgeHabits,
      ...this.#edgeHabits,
    ];
    return habits[this.#random.below(habits.length)]?.() ?? [];
  }

  /** As long as a request may be, or a little shorter. */
  #longWrite(): ModelWrite {
    const length = this.#dataBytesMax - (this.#random.percent(50) ? 0 : this.#random.below(1000));
    return { kind: 'setData', path: folder, data: 'g'.repeat(length), version: -1 };
  }

  /**
   * Ephemerals with long names and ACLs that expand to all identities of the client. They end with
   * its session.
   */
  #longMulti(): ModelWrite {
    const acl = [...operations.acl('world', 'anyone'), ...this.#ownAcl()];
    const flags = this.#hasEphemerals ? 1 : 0;
    const from = this.#random.below(namesMax);
    const parts: ModelWrite[] = [];
    for (let i = this.#random.below(this.#partsMax); i >= 0; i--) {
      parts.push({ kind: 'create', type: 1, path: longPath(from + i), data: null, acl, flags });
    }
    return { kind: 'multi', parts };
  }

  #ownAcl(): ReturnType<typeof operations.acl> {
    return this.#random.percent(50) ? operations.acl('auth', '') : [];
  }

  #manyWatches(): readonly ModelRead[] {
    const from = this.#random.below(1000);
    return Array.from({ length: manyMax }, (_, i) => ({
      kind: 'exists',
      path: `/greedy-${from + i}`,
      watch: true,
    }));
  }

  #manyRequests(): readonly (ModelRead | ModelWrite)[] {
    return Array.from({ length: manyMax }, (_, i) =>
      i % 10 === 0
        ? { kind: 'setData', path: folder, data: `${i}`, version: -1 }
        : { kind: i % 2 === 0 ? 'getChildren' : 'getData', path: folder, watch: false },
    );
  }

  #manySyncs(): readonly ModelRead[] {
    return Array.from({ length: manyMax }, () => ({ kind: 'sync', path: folder }));
  }

  /** Deletes some of its znodes to keep the tree small. */
  #tidying(): ModelWrite {
    return { kind: 'delete', path: longPath(this.#random.below(namesMax)), version: -1 };
  }
}

/** A write that costs next to nothing. */
export const smallWrite: ModelWrite = {
  kind: 'setData',
  path: '/greedy',
  data: 'small',
  version: -1,
};

function longPath(number: number): string {
  return `${folder}/${'name'.repeat(10)}${number % namesMax}`;
}

const folder = '/greedy';
const namesMax = 60;
/**
 * Requests, watches or parts of a multi in one turn: enough for small bounds, and few enough to be
 * simulated.
 */
export const manyMax = 40;
/** Size of a request without its data, bytes. */
const requestBytes = 100;
