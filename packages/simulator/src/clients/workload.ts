import { OpCode } from '@meerkat/protocol';
import type { SeededRandom } from '@meerkat/world';
import { limitsName, quotaPath, statsName } from '../model/model-quotas.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';
import * as operations from '../model/operations.ts';
import { credentials, digestId, drawRequest } from '../model/random-requests.ts';
import type { OpenOptions } from './simulated-client.ts';

/** The paths that a client may know. */
export type KnownPaths = Pick<ReadonlyMap<string, unknown>, 'size' | 'keys'>;

/** Draws the requests of simulated clients: all operations, on few paths, so that they conflict. */
export class Workload {
  readonly #random: SeededRandom;
  readonly #tickTimeMs: number;
  readonly #hasEphemerals: boolean;
  readonly #ttlMsMax: number;

  /**
   * @param hasEphemerals whether to create ephemeral znodes; default true
   * @param ttlMsMax the longest TTL; by default longer than the run
   */
  constructor(
    random: SeededRandom,
    tickTimeMs: number,
    { hasEphemerals = true, ttlMsMax = 0 }: { hasEphemerals?: boolean; ttlMsMax?: number } = {},
  ) {
    this.#random = random;
    this.#tickTimeMs = tickTimeMs;
    this.#hasEphemerals = hasEphemerals;
    this.#ttlMsMax = ttlMsMax;
  }

  /**
   * Draws session options.
   * @param mayBeReadOnly whether half of the clients accept a read-only member
   */
  drawOpening(mayBeReadOnly = false): OpenOptions {
    const random = this.#random;
    return {
      canBeReadOnly: mayBeReadOnly && random.percent(50),
      sessionTimeoutMs: this.#tickTimeMs * (2 + random.below(random.percent(50) ? 4 : 10)),
      credentials: random.percent(30) ? { auth: credentials, digestId } : null,
    };
  }

  /** Returns the requests of a client in one turn. */
  drawBurst(known: KnownPaths): readonly (ModelRead | ModelWrite)[] {
    const random = this.#random;
    const kind = random.below(100);
    if (kind < 8) return this.#drawSyncAndRead();
    if (kind < 14) return this.#drawNumbers();
    if (kind < 30) return this.#drawTidying(known);
    if (kind < 33) return this.#drawQuota(known);
    if (kind < 40) return [this.drawMulti(known)];
    const burst: (ModelRead | ModelWrite)[] = [];
    for (let count = 1 + random.below(5); count > 0; count--) burst.push(this.#drawOne());
    return burst;
  }

  /**
   * Draws a multi on existing znodes, so that most succeed and later parts depend on earlier ones.
   */
  drawMulti(known: KnownPaths): ModelWrite {
    const random = this.#random;
    const paths = [...known.keys()].filter((path) => !path.startsWith('/zookeeper'));
    const acl = operations.acl('world', 'anyone');
    const parts: ModelWrite[] = [];
    for (let count = 1 + random.below(5); count > 0; count--) {
      const path = paths[random.below(paths.length)] as string;
      const choice = random.below(100);
      if (choice < 20) parts.push({ kind: 'check', path, version: -1 });
      else if (choice < 50) parts.push({ kind: 'setData', path, data: `m${choice}`, version: -1 });
      else {
        const made = `${path === '/' ? '' : path}/m${random.below(10)}`;
        const flags = this.#hasEphemerals ? random.below(2) : 0;
        parts.push({ kind: 'create', type: 1, path: made, data: null, acl, flags });
        if (random.percent(40)) parts.push({ kind: 'delete', path: made, version: 0 });
      }
    }
    return { kind: 'multi', parts };
  }

  /** Returns a request for times with many clients: a write, or a read of other clients' data. */
  drawRush(): readonly (ModelRead | ModelWrite)[] {
    const path = '/a';
    const choice = this.#random.below(3);
    if (choice === 0) return [{ kind: 'setData', path, data: 'rush', version: -1 }];
    const read: ModelRead = { kind: 'getData', path, watch: false };
    return choice === 1 ? [{ kind: 'sync', path }, read] : [read];
  }

  /**
   * Takes a lock: creates a container, unless it is there, and an ephemeral sequential znode in it.
   */
  lock(): readonly ModelWrite[] {
    const acl = operations.acl('world', 'anyone');
    const lock = { kind: 'create', data: null, acl } as const;
    const folder = { ...lock, type: OpCode.createContainer, path: '/locks', flags: 4 };
    const path = '/locks/lock-';
    if (this.#hasEphemerals) return [folder, { ...lock, type: OpCode.create, path, flags: 3 }];
    const holder = { ...lock, type: OpCode.create, path, flags: 0 };
    return [folder, holder, { kind: 'delete', path, version: -1 }];
  }

  #drawOne(): ModelRead | ModelWrite {
    for (;;) {
      const request = drawRequest(this.#random, 0);
      // The client core restores watches itself, and the configuration znode depends on the
      // ensemble.
      if (request.kind === 'setWatches' || request.kind === 'malformed') continue;
      const text = JSON.stringify(request);
      if (text.includes('/zookeeper')) continue;
      if (!this.#hasEphemerals && ephemeralFlags.test(text)) continue;
      return this.#ttlMsMax === 0 ? request : this.#withTtl(request);
    }
  }

  #withTtl<Request extends ModelRead | ModelWrite>(request: Request): Request {
    if (request.kind === 'multi') {
      return { ...request, parts: request.parts.map((part) => this.#withTtl(part)) };
    }
    if (request.kind !== 'create' || request.type !== OpCode.createTTL) return request;
    return { ...request, ttlMs: 1 + this.#random.below(this.#ttlMsMax) };
  }

  #drawSyncAndRead(): readonly (ModelRead | ModelWrite)[] {
    const path = this.#random.percent(50) ? '/a' : '/b';
    return [
      { kind: 'sync', path },
      { kind: 'getData', path, watch: false },
    ];
  }

  /** Sequential znodes that come and go. */
  #drawNumbers(): readonly (ModelRead | ModelWrite)[] {
    const acl = operations.acl('world', 'anyone');
    const type = 1;
    return [
      { kind: 'create', type, path: '/a', data: null, acl, flags: 0 },
      {
        kind: 'create',
        type,
        path: '/a/n-',
        data: null,
        acl,
        flags: 2 + (this.#hasEphemerals ? this.#random.below(2) : 0),
      },
    ];
  }

  /**
   * Sets or deletes the quota of a subtree, or reads its usage, like `setquota` and `listquota`.
   */
  #drawQuota(known: KnownPaths): readonly (ModelRead | ModelWrite)[] {
    const folder = `${quotaPath}${this.#random.percent(50) ? '/a' : '/b'}`;
    const paths = [folder, `${folder}${limitsName}`, `${folder}${statsName}`];
    const isThere = [...known.keys()].includes(folder);
    if (isThere && this.#random.percent(60)) {
      return [{ kind: 'getData', path: `${folder}${statsName}`, watch: false }];
    }
    const acl = operations.acl('world', 'anyone');
    const parts: ModelWrite[] = isThere
      ? paths.reverse().map((path) => ({ kind: 'delete', path, version: -1 }))
      : paths.map((path) => ({ kind: 'create', type: 1, path, data: 'count=9', acl, flags: 0 }));
    return [{ kind: 'multi', parts }];
  }

  /** Deletes some znodes to keep the tree small. */
  #drawTidying(known: KnownPaths): readonly (ModelRead | ModelWrite)[] {
    const random = this.#random;
    const paths = [...known.keys()].filter(
      (path) => path !== '/' && !path.startsWith('/zookeeper'),
    );
    const burst: ModelWrite[] = [];
    for (let count = known.size > 40 ? 8 : 2; count > 0 && paths.length > 0; count--) {
      burst.push({
        kind: 'delete',
        path: paths[random.below(paths.length)] as string,
        version: -1,
      });
    }
    return burst;
  }
}

/** A request, as text, that creates an ephemeral somewhere. */
const ephemeralFlags = /"flags":[13]\b/;
