import {
  type ArchivedMember,
  Archiver,
  type Codec,
  ForkError,
  type Line,
  memoryFile,
  Repository,
  segmentReader,
} from '@meerkat/archive';
import { adler32, recordHeadBytes } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand, SeededRandom, settlePromises } from '@meerkat/world';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { archivedMember } from './archived-member.ts';
import { type ArchiverHost, ArchiverProcess } from './archiver-process.ts';
import { beginFirstLine, MemoryStore, simulatedCodec } from './memory-store.ts';
import { StoreChecker } from './store-checker.ts';
import { StoreUpkeep } from './store-upkeep.ts';

/**
 * The ensemble of a seed, with its faults, and with an archiver beside each member. Archivers crash
 * and pause, their logs and spools are damaged, and their store fails, is drilled and pruned. After
 * the faults, the backup has to catch up.
 */
export class BackupSimulation extends EnsembleSimulation implements ArchiverHost {
  readonly store: MemoryStore = new MemoryStore();
  readonly codec: Codec;
  readonly archiveRandom: SeededRandom;
  readonly intervalMs: number;
  isStoreDown = false;
  hasArchiveFaults = true;
  readonly #checker = new StoreChecker(this);
  readonly #failures: unknown[] = [];
  #hasWoken = false;
  #isArchiving = true;

  /** @param overrides settings that are not drawn */
  constructor(seed: number, overrides: Partial<EnsembleSettings> = {}) {
    super(seed, { javaIds: [], rare: {}, ...overrides });
    this.archiveRandom = new SeededRandom(seed + archiveSeed);
    this.codec = simulatedCodec(this.archiveRandom);
    this.intervalMs = 300 + this.archiveRandom.below(2000);
    this.store.onStored = (key, bytes) => this.#checker.onStored(key, bytes);
  }

  /**
   * Runs the simulation. Afterwards the ensemble serves its clients, and the archivers are stopped.
   *
   * @throws Violation when a guarantee was broken
   */
  async runBackup(): Promise<{ repository: Repository; line: Line }> {
    const repository = await Repository.create(this.store, this.codec, {
      packing: 'none',
      onlyFrom: null,
    });
    const line = await beginFirstLine(repository, this.clock.wallMs());
    const archivers = this.members.map((member) => new ArchiverProcess(member, this));
    // With a single archiver, a gap in the logs of its member becomes a gap in the backup.
    const count = this.archiveRandom.percent(40) ? 1 : archivers.length;
    for (const archiver of archivers.slice(0, count)) archiver.start();
    const upkeep = new StoreUpkeep(this);
    if (this.archiveRandom.percent(60)) upkeep.start();
    this.#scheduleOutage();
    for (const ms of this.storm()) await this.#runWithPromises(ms);
    await this.#checker.checkRanges(line);
    this.heal();
    this.hasArchiveFaults = false;
    this.isStoreDown = false;
    await this.#runWithPromises(8 * this.intervalMs);
    for (const archiver of archivers.slice(count)) archiver.start();
    await this.#catchUp(line);
    this.#isArchiving = false;
    await this.#checkForkIsRefused(repository, line);
    await this.#checker.checkRanges(line);
    if (this.archiveRandom.percent(30)) {
      await upkeep.drillAndPrune(this.store, this.clock.wallMs());
      await this.#checker.checkRanges(line);
    }
    return { repository, line };
  }

  /** See `ArchiverHost`. */
  get storedZxid(): number {
    return this.#checker.storedZxid;
  }

  /** See `ArchiverHost`. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.after(ms, () => {
        this.#hasWoken = true;
        if (this.#isArchiving) resolve();
      });
    });
  }

  /** See `ArchiverHost`. */
  fail(error: unknown): void {
    this.#failures.push(error);
  }

  async #runWithPromises(ms: number): Promise<void> {
    let isOver = false;
    this.after(ms, () => {
      isOver = true;
    });
    while (!isOver) {
      this.step();
      if (!this.#hasWoken) continue;
      this.#hasWoken = false;
      await settlePromises();
      if (this.#failures.length > 0) throw this.#failures[0];
    }
  }

  #scheduleOutage(): void {
    this.after(this.archiveRandom.below(this.isStoreDown ? 15_000 : 40_000), () => {
      if (!this.hasArchiveFaults) return;
      this.isStoreDown = !this.isStoreDown;
      this.logEvent(`archivers find the store ${this.isStoreDown ? 'down' : 'up'}`);
      this.#scheduleOutage();
    });
  }

  async #catchUp(line: Line): Promise<void> {
    const { lastZxid } = this.agreed;
    for (let count = 0; ((await line.ranges()).at(-1)?.throughZxid ?? -1) < lastZxid; count++) {
      demand(count < catchUpIntervalsMax, 'the backup catches up after the faults', () => {
        return `it lacks ${formatZxid(lastZxid)}`;
      });
      await this.#runWithPromises(this.intervalMs);
    }
  }

  /** The checker sees any transaction that the archiver of a forked member stores. */
  async #checkForkIsRefused(repository: Repository, line: Line): Promise<void> {
    this.runFor(2 * this.tickTimeMs);
    const end = await (await line.chains()).at(-1)?.end();
    if (end === undefined || end.record === null) return;
    for (const original of this.members) {
      const member = forkedMember(archivedMember(original, true), end.zxid);
      const archiver = new Archiver({
        member,
        clock: this.clock,
        openRepository: async () => repository,
      });
      await archiver.runRound().catch((error: unknown) => {
        if (!(error instanceof ForkError)) throw error;
      });
    }
  }
}

/** Archivers and store have a random sequence of their own. */
const archiveSeed = 19_000_003;

/** Enough for the longest pause of an archiver, its spool, and the wait before a full backup. */
const catchUpIntervalsMax = 30;

/** Returns a copy of a member that has used the zxids from `fromZxid` on for other requests. */
function forkedMember(member: ArchivedMember, fromZxid: number): ArchivedMember {
  const { disk } = member;
  function file(path: string) {
    const bytes = disk.readRange(path, 0, disk.sizeBytes(path)).slice();
    const view = new DataView(bytes.buffer);
    for (const reader = segmentReader(bytes); reader.next();) {
      if (reader.zxid < fromZxid) continue;
      const start = reader.offset + recordHeadBytes;
      view.setInt32(start + cxidOffset, ~view.getInt32(start + cxidOffset));
      view.setUint32(reader.offset + 4, adler32(bytes, start, start + reader.end - reader.start));
    }
    return memoryFile(bytes);
  }
  return {
    ...member,
    disk: {
      ...disk,
      readRange: (path, position, length) => file(path).readRange(path, position, length),
      openForReading: (path, compression) => file(path).openForReading(path, compression),
    },
  };
}

const cxidOffset = 8;
