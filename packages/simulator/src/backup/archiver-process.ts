import {
  Archiver,
  type ArchiverStatus,
  CheckedStore,
  type Codec,
  Repository,
  Spool,
} from '@meerkat/archive';
import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import { demand, type ManualClock, type SeededRandom } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { archivedMember } from './archived-member.ts';
import { DamagedLogs } from './damaged-logs.ts';
import { MemoryStore } from './memory-store.ts';
import { RemoteStore, type StoreLink } from './remote-store.ts';

/** The archiver of one member. It can crash or pause whenever it waits, and then starts again. */
export class ArchiverProcess {
  readonly #member: EnsembleMember;
  readonly #host: ArchiverHost;
  /** Survives a crash. */
  readonly #spool = new MemoryStore();
  /** Survives a crash too. */
  #lastStatus: ArchiverStatus | null = null;
  readonly #spoolBytesMax: number;
  readonly #logs: DamagedLogs;
  readonly #damagePercent: number;

  constructor(member: EnsembleMember, host: ArchiverHost) {
    this.#member = member;
    this.#host = host;
    this.#spoolBytesMax = 10 ** (2 + host.archiveRandom.below(6));
    this.#logs = new DamagedLogs(member, host.agreed);
    this.#damagePercent = [0, 20, 80][host.archiveRandom.below(3)] as number;
    this.#spool.onStored = (_key, { length }) => {
      const usedBytes = this.#spool.sizeBytes - length;
      demand(usedBytes < this.#spoolBytesMax, 'a full spool takes no more disk space', () => {
        return `that of ${member.id} had ${usedBytes} of ${this.#spoolBytesMax} bytes`;
      });
    };
  }

  /** Starts a process after a while. */
  start(): void {
    this.#run().catch((error: unknown) => this.#host.fail(error));
  }

  async #run(): Promise<void> {
    const host = this.#host;
    await host.sleep(host.archiveRandom.below(3 * host.intervalMs));
    const archiver = this.#newArchiver();
    for (let noted = ''; ;) {
      this.#damage();
      this.#lastStatus = await archiver.runRound();
      const text = describe(this.#lastStatus);
      if (text !== noted) this.#note(text);
      noted = text;
      await host.sleep(host.intervalMs);
    }
  }

  #newArchiver(): Archiver {
    const host = this.#host;
    const { archiveRandom: random, codec, clock } = host;
    const link: StoreLink = {
      random,
      wait: () => this.#wait(),
      after: (ms, action) => clock.after(ms, action),
      isDown: () => host.isStoreDown,
      hasFaults: () => host.hasArchiveFaults,
    };
    const store = new RemoteStore(host.store, link);
    const local = new RemoteStore(this.#spool, {
      ...link,
      isDown: () => false,
      hasFaults: () => false,
    });
    const spool = new Spool(new CheckedStore(local, codec), {
      bytesMax: this.#spoolBytesMax,
      usedBytes: () => this.#spool.sizeBytes,
      freeBytes: () => Infinity,
    });
    const member = archivedMember(this.#member, random.percent(50), this.#logs);
    // The member's files may have changed by the time that its answer arrives.
    const ask = async () => {
      try {
        return await member.ask();
      } finally {
        await this.#wait();
      }
    };
    const openRepository = () => Repository.open(store, codec);
    const lastStatus = this.#lastStatus;
    return new Archiver({ member: { ...member, ask }, clock, spool, lastStatus, openRepository });
  }

  /** Aims at the transactions that are not stored yet, mostly after an election. */
  #damage(): void {
    const { archiveRandom: random, hasArchiveFaults, storedZxid } = this.#host;
    if (!hasArchiveFaults) return this.#logs.repair();
    if (!random.percent(this.#damagePercent) || !this.#member.isServing) return;
    const isAfterElection =
      epochOf(asZxid(this.#member.lastProcessedZxid)) > epochOf(asZxid(storedZxid));
    const found =
      isAfterElection || random.percent(5) ? this.#logs.damage(storedZxid, random) : null;
    if (found !== null) this.#note(found);
    const { objects } = this.#spool;
    const [key, bytes] = [...objects][random.below(10 * objects.size + 1)] ?? [];
    if (key === undefined || bytes === undefined) return;
    const at = random.below(bytes.length);
    if (random.percent(50)) objects.set(key, bytes.with(at, (bytes[at] as number) ^ 1));
    else objects.delete(key);
    this.#note(`${key} in its spool is damaged or lost`);
  }

  #wait(): Promise<void> {
    const host = this.#host;
    const { archiveRandom: random, hasArchiveFaults } = host;
    if (hasArchiveFaults && random.below(200) === 0) {
      this.#note('crashes');
      this.start();
      return new Promise(() => {});
    }
    const isPaused = hasArchiveFaults && random.percent(1);
    return host.sleep(random.below(isPaused ? 10 * host.intervalMs : 30));
  }

  #note(text: string): void {
    this.#host.logEvent(`archiver ${this.#member.id}: ${text}`);
  }
}

/** The simulation in which archivers run. */
export interface ArchiverHost {
  readonly clock: ManualClock;
  readonly archiveRandom: SeededRandom;
  readonly store: MemoryStore;
  readonly codec: Codec;
  readonly intervalMs: number;
  readonly agreed: EnsembleWorld['agreed'];
  /** The last transaction in the store. */
  readonly storedZxid: number;
  readonly isStoreDown: boolean;
  readonly hasArchiveFaults: boolean;
  sleep(ms: number): Promise<void>;
  logEvent(text: string): void;
  /** Ends the simulation with an error. */
  fail(error: unknown): void;
}

function describe({ state, storedZxid, problem }: ArchiverStatus): string {
  return `${state} at ${formatZxid(storedZxid ?? 0)} ${problem ?? ''}`;
}
