import assert from 'node:assert/strict';
import { SeededRandom } from '@meerkat/world';
import { type Acl, creatorAllAcl, openAcl } from '../../base/acl.ts';
import type { Transport } from '../../base/ports.ts';
import type { ClientOptions } from '../../client/options.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { FakeClock, turn } from '../fake-ports.ts';
import { Link } from './link.ts';

/** A server that enforces quotas. */
export interface ContractServer {
  readonly address: string;
  readonly transport: Transport;
  /** The class of the clients, if it is from another copy of the library than the recipes. */
  readonly Client?: typeof ZooKeeper;
  /** Whether it sends no access notices, as ZooKeeper, so that caches have to compare. */
  readonly hidesChanges?: boolean;
}

/** A call, which has neither field while it is pending. */
export interface Outcome<T> {
  value?: T;
  error?: unknown;
}

export const sessionTimeoutMs = 30_000;

let trialCount = 0;

/**
 * Two clients and a subtree, for one rule and one recipe. The time of the clients is virtual. It
 * is paused while the server works, so the speed of a real server does not change a result.
 */
export class Trial {
  readonly root = `/trial-${++trialCount}`;
  /** The path of the recipe. */
  readonly path = `${this.root}/recipe`;
  readonly clock = new FakeClock();
  /** The client under test, and its network. */
  readonly zk: ZooKeeper;
  readonly link: Link;
  /** A client that no fault reaches. */
  readonly other: ZooKeeper;
  /** The number of requests of `zk`. */
  requests = 0;
  readonly hidesChanges: boolean;
  /** The warnings of `zk`. */
  readonly warnings: string[] = [];
  readonly #links: readonly Link[];
  readonly #usedPaths = new Set<string>();

  constructor({ address, transport, Client = ZooKeeper, hidesChanges = false }: ContractServer) {
    const { clock } = this;
    this.hidesChanges = hidesChanges;
    const open = (link: Link, seed: number, options: ClientOptions): ZooKeeper => {
      const warn = (message: string): void => {
        if (link === this.link) this.warnings.push(message);
      };
      const ports = { transport: link, clock, random: new SeededRandom(seed), warn };
      return new Client(address, { sessionTimeoutMs, ...options }, ports);
    };
    const onCall = ({ path }: { path: string }): void => {
      this.requests += 1;
      if (path.startsWith(this.root)) this.#usedPaths.add(path);
    };
    const otherLink = new Link(transport, clock);
    this.link = new Link(transport, clock);
    this.#links = [this.link, otherLink];
    this.zk = open(this.link, 1, { requestTimeoutMs: 500, hooks: { onCall } });
    this.other = open(otherLink, 2, {});
  }

  async start(): Promise<void> {
    await this.run(
      Promise.all([this.zk.connected(), this.other.addAuth('digest', 'other:secret')]),
    );
    await this.other.create(this.root);
  }

  /** Another client on the network of `zk`. */
  newClient(warn: (message: string) => void): ZooKeeper {
    return new ZooKeeper('one:1', { sessionTimeoutMs }, { ...this.zk.ports, warn });
  }

  async close(): Promise<void> {
    this.link.restore();
    await this.run(Promise.all([this.zk.close(), this.other.close()]));
  }

  /** Advances the time by `ms`, or until a condition is true. */
  async pass(ms: number, isDone = (): boolean => false): Promise<void> {
    const untilMs = this.clock.nowMs() + ms;
    do {
      await this.#settle();
      if (isDone()) return;
    } while (this.clock.fireNext(untilMs));
    this.clock.skipTo(untilMs);
  }

  /** Advances the time until a call has ended. */
  async run<T>(call: Promise<T> | T, withinMs = 20_000): Promise<T> {
    const outcome = observe(call);
    await this.pass(withinMs, () => hasEnded(outcome));
    assert.ok(hasEnded(outcome), `a call has not ended within ${withinMs} ms`);
    return call;
  }

  /** Takes all rights to the present znodes from `zk`. Returns a function that gives them back. */
  async forbid(): Promise<() => Promise<void>> {
    await this.#setAcls(creatorAllAcl);
    return () => this.#setAcls(openAcl);
  }

  /** Lets the server refuse new znodes. Returns a function that ends this. */
  async fill(): Promise<() => Promise<void>> {
    const quota = `/zookeeper/quota${this.root}`;
    const limits = `${quota}/zookeeper_limits`;
    await this.other.create(quota);
    await this.other.create(limits, 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1');
    await this.other.create(`${quota}/zookeeper_stats`, 'count=0,bytes=0');
    return () => this.other.delete(limits);
  }

  /** The ephemeral znodes of `zk`. */
  ephemerals(): Promise<string[]> {
    return this.run(this.zk.getEphemerals());
  }

  /** Asserts that the server has no ephemeral znode and no watch of `zk`. */
  async assertNothingLeft(when: string): Promise<void> {
    const left = await this.ephemerals();
    const checks = [...this.#usedPaths].map(async (path) => {
      if (await this.zk.checkWatches(path)) left.push(`a watch on ${path}`);
    });
    await this.run(Promise.all(checks));
    assert.ok(left.length === 0, `${when} leaves ${left.join(', ')}`);
  }

  async #setAcls(acl: Acl, path = this.root): Promise<void> {
    await this.other.setAcl(path, acl);
    for (const name of await this.other.getChildren(path))
      await this.#setAcls(acl, `${path}/${name}`);
  }

  async #settle(): Promise<void> {
    await turn();
    for (let rounds = 0; this.#links.some(({ isUsed }) => isUsed); rounds++) {
      assert.ok(rounds < 2000, 'requests follow each other without a pause and without an end');
      const used = this.#links.filter(({ isUsed }) => isUsed);
      for (const link of used) link.isUsed = false;
      for (const link of used) await link.drain();
      // The writes of one client may have caused events for the other.
      for (const link of this.#links) if (link !== used.at(-1)) await link.drain();
      await turn();
    }
  }
}

export function observe<T>(call: Promise<T> | T): Outcome<T> {
  const outcome: Outcome<T> = {};
  Promise.resolve(call).then(
    (value) => Object.assign(outcome, { value }),
    (error: unknown) => Object.assign(outcome, { error }),
  );
  return outcome;
}

export function hasEnded(outcome: Outcome<unknown>): boolean {
  return 'value' in outcome || 'error' in outcome;
}
