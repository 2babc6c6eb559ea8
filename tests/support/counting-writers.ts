import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { ConnectionLossError, type ConnectOptions, connect, type ZooKeeper } from '@meerkat/client';
import type { Ensemble } from './ensemble.ts';
import type { ServerProcess } from './server-process.ts';
import { until } from './until.ts';

/** Keys of zoo.cfg with which no hold ends because the machine is busy. */
export const patientHold = { electionHoldMs: 20_000, minSessionTimeout: 60_000, syncLimit: 40 };

const pipelinedWrites = 4;

/**
 * A session that keeps several writes of its znode pending, and never repeats one. Versions and
 * watch events show how often they were applied.
 */
export class CountingWriter {
  readonly zk: ZooKeeper;
  readonly member: ServerProcess;
  acknowledged = 0;
  disconnects = 0;
  readonly #path: string;
  readonly #identities: unknown;
  /** Number of writes that have failed with their connection. */
  #unanswered = 0;
  #events = 0;
  #isPaused = true;
  #running: Promise<unknown> = Promise.resolve();
  #failure: Error | null = null;

  private constructor(zk: ZooKeeper, member: ServerProcess, path: string, identities: unknown) {
    this.zk = zk;
    this.member = member;
    this.#path = path;
    this.#identities = identities;
    zk.onState(({ status }) => {
      if (status === 'disconnected') this.disconnects++;
    });
  }

  /** Connects to `member`, and writes until the end of the test. */
  static async start(
    t: TestContext,
    member: ServerProcess,
    options: ConnectOptions,
  ): Promise<CountingWriter> {
    const times = { sessionTimeoutMs: 60_000, retryDelayMs: 50, reconnectJitterMs: 50 };
    const zk = await connect(member.connectString, { ...times, ...options });
    const path = await zk.create('/writer-', '', { mode: 'ephemeralSequential' });
    const writer = new CountingWriter(zk, member, path, await zk.whoAmI());
    t.after(() => writer.close());
    await zk.addWatch(path, ({ type }) => {
      if (type === 'nodeDataChanged') writer.#events++;
    });
    writer.#run();
    return writer;
  }

  /** Waits for the replies to some writes that are not sent yet. */
  async untilProgress(): Promise<void> {
    const wanted = this.acknowledged + 3 * pipelinedWrites;
    await until(`the client of ${this.member.name} writes`, () => {
      if (this.#failure !== null) throw this.#failure;
      return this.acknowledged >= wanted;
    });
  }

  /**
   * Checks that the client has noticed nothing: it has its connection and identities, and one
   * version and one event for each write.
   */
  async assertUndisturbed(): Promise<void> {
    await this.#whilePaused(async (version) => {
      const { disconnects, acknowledged } = this;
      assert.deepEqual(
        { disconnects, version, events: this.#events, identities: await this.zk.whoAmI() },
        {
          disconnects: 0,
          version: acknowledged,
          events: acknowledged,
          identities: this.#identities,
        },
      );
    });
  }

  /** Checks that no write was applied without a reply. */
  async assertAllAnswered(): Promise<void> {
    await this.#whilePaused((version) =>
      assert.equal(version, this.acknowledged, `applied writes of ${this.member.name}`),
    );
  }

  async close(): Promise<void> {
    this.#isPaused = true;
    await this.zk.close();
  }

  async #whilePaused(check: (version: number) => Promise<void> | void): Promise<void> {
    await this.untilProgress();
    this.#isPaused = true;
    await this.#running;
    if (this.#failure !== null) throw this.#failure;
    await check((await this.zk.getData(this.#path)).stat.version);
    this.#run();
  }

  #run(): void {
    this.#isPaused = false;
    const lanes = Array.from({ length: pipelinedWrites }, () => this.#write());
    this.#running = Promise.all(lanes).catch((error: Error) => {
      this.#failure = error;
    });
  }

  async #write(): Promise<void> {
    while (!this.#isPaused) {
      try {
        const { version } = await this.zk.setData(this.#path, 'x');
        const surplus = version - ++this.acknowledged;
        assert.ok(
          surplus >= 0 && surplus <= this.#unanswered,
          `write ${this.acknowledged} on ${this.member.name} has made version ${version}`,
        );
      } catch (error) {
        if (!(error instanceof ConnectionLossError)) throw error;
        this.#unanswered++;
        await this.zk.connected();
      }
    }
  }
}

/** Starts a writer on each member, and waits until all of them write. */
export async function startWriters(
  t: TestContext,
  { members }: Pick<Ensemble, 'members'>,
  options: ConnectOptions = {},
): Promise<CountingWriter[]> {
  const writers = await Promise.all(
    members.map((member) => CountingWriter.start(t, member, options)),
  );
  for (const writer of writers) await writer.untilProgress();
  return writers;
}
