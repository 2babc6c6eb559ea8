import {
  ArchiveError,
  drill,
  type ObjectStore,
  planPrune,
  Repository,
  StoreError,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { demand, SimulatedDisk } from '@meerkat/world';
import type { ArchiverHost } from './archiver-process.ts';
import { RemoteStore } from './remote-store.ts';
import { stageInMemory } from './restore-operator.ts';

/** Runs drills and prunes beside the archivers. An outage of the store interrupts them. */
export class StoreUpkeep {
  readonly #host: ArchiverHost;

  constructor(host: ArchiverHost) {
    this.#host = host;
  }

  /** Repeats both until the faults end. */
  start(): void {
    this.#run().catch((error: unknown) => this.#host.fail(error));
  }

  /** Drills, and removes the objects that no restore to a time from `sinceMs` on needs. */
  async drillAndPrune(store: ObjectStore, sinceMs: number): Promise<void> {
    const host = this.#host;
    const repository = await Repository.open(store, host.codec);
    await this.#drill(repository);
    for (const keys of (await planPrune(repository, sinceMs)).steps) {
      // The command removes the objects of a step in parallel, so any part of them may be left.
      const left = [...keys];
      while (left.length > 0) {
        await store.remove(left.splice(host.archiveRandom.below(left.length), 1)[0] as string);
      }
      if (keys.length > 0) host.logEvent(`beside the archivers, ${keys.length} objects are pruned`);
    }
  }

  async #run(): Promise<void> {
    const host = this.#host;
    const { archiveRandom: random, clock } = host;
    const store = new RemoteStore(host.store, {
      random,
      wait: () => host.sleep(random.below(5)),
      after: (ms, action) => clock.after(ms, action),
      isDown: () => host.isStoreDown || !host.hasArchiveFaults,
      hasFaults: () => host.hasArchiveFaults,
    });
    while (host.hasArchiveFaults) {
      await host.sleep(random.below(drillIntervalMsMax));
      await this.drillAndPrune(store, clock.wallMs() - retentionMs).catch((error: unknown) => {
        if (!(error instanceof StoreError)) throw error;
      });
    }
  }

  async #drill(repository: Repository): Promise<void> {
    const host = this.#host;
    const ports = {
      disk: new SimulatedDisk(host.clock),
      clock: host.clock,
      random: host.archiveRandom,
    };
    try {
      const { zxid } = await drill(repository, {
        ports,
        stage: stageInMemory,
        member: null,
        save: true,
      });
      host.logEvent(`beside the archivers, a drill restores ${formatZxid(zxid)}`);
    } catch (error) {
      if (!(error instanceof ArchiveError) || error instanceof StoreError) throw error;
      const { message } = error;
      const isEarly = /has no usable full backup|end within its full backup/.test(message);
      // A snapshot from a leader has no digest, even if the transactions have.
      const lacksDigest = message.includes('the log has no digests');
      demand(isEarly || lacksDigest, 'a drill restores a sound store', () => message);
    }
  }
}

const drillIntervalMsMax = 20_000;

/** Like every real period, it is longer than a put can be on its way or an archiver can pause. */
const retentionMs = 45_000;
