import {
  type ArchivedMember,
  Archiver,
  type ArchiverStatus,
  CheckedStore,
  type Line,
  type MemberHistory,
  memoryFile,
  Repository,
  type RepositorySettings,
  Spool,
  StoreError,
} from '@meerkat/archive';
import { adler32, type Chain, DiskError, writeLogHeader } from '@meerkat/engine';
import { asZxid, JuteWriter, OpCode } from '@meerkat/protocol';
import { ManualClock, SeededRandom } from '@meerkat/world';
import { beginFirstLine, MemoryStore, simulatedCodec } from '../backup/memory-store.ts';

/** A store with one line, for archivers whose rounds a test runs by hand. */
export async function scriptedBackup(settings: Partial<RepositorySettings> = {}) {
  const store = new MemoryStore();
  const codec = simulatedCodec(new SeededRandom(1));
  const clock = new ManualClock(0);
  const repository = await Repository.create(store, codec, {
    packing: 'gzip',
    onlyFrom: null,
    ...settings,
  });
  const line = await beginFirstLine(repository);
  const network = { isDown: false };
  async function openRepository(): Promise<Repository> {
    if (network.isDown) throw new StoreError('reach the store', 'it is down');
    return Repository.open(store, codec);
  }
  function archiverOf(member: ScriptedMember, lastStatus: ArchiverStatus | null = null): Archiver {
    const { spooled } = member;
    const space = {
      bytesMax: 1e6,
      usedBytes: () => spooled.sizeBytes,
      freeBytes: () => member.freeBytes,
    };
    const spool = new Spool(new CheckedStore(spooled, codec), space);
    return new Archiver({ member, clock, openRepository, spool, lastStatus });
  }
  return { store, clock, network, repository, line, openRepository, archiverOf };
}

/** Returns the first and the last zxid of each range. */
export async function boundsOf(line: Line): Promise<number[][]> {
  return (await line.ranges()).map(({ fromZxid, throughZxid }) => [fromZxid, throughZxid]);
}

/** A member whose files a test writes. It begins with an empty snapshot. */
export class ScriptedMember implements ArchivedMember {
  id = '1';
  zxid = 0;
  epoch: number | undefined;
  isLeader = false;
  unbrokenFrom: number | null = null;
  chain: Chain | undefined;
  history: MemberHistory = { id: null, formerId: null };
  freeBytes = Infinity;
  /** The time of the transactions that are logged next. */
  timeMs = 0;
  readonly files = new Map<string, Uint8Array>();
  readonly spooled = new MemoryStore();
  readonly folders = { snapshots: '', logs: '', history: '' };
  readonly disk: ArchivedMember['disk'] = {
    list: () => [...this.files.keys()],
    sizeBytes: (path) => this.#file(path).sizeBytes(path),
    readRange: (path, position, length) => this.#file(path).readRange(path, position, length),
    openForReading: (path) => this.#file(path).openForReading(path, 'none'),
  };

  constructor() {
    this.snapshot(0);
  }

  async ask() {
    const { isLeader, epoch, unbrokenFrom, history, chain } = this;
    return { isLeader, zxid: asZxid(this.zxid), epoch, unbrokenFrom, history, chain };
  }

  /** Writes or replaces a log, and commits its transactions. */
  log(...zxids: number[]): this {
    const writer = new JuteWriter();
    writeLogHeader(writer);
    for (const zxid of zxids) {
      const body = new JuteWriter();
      body.reserve(12);
      for (const value of [zxid, this.timeMs]) body.writeLongFromDouble(value);
      body.writeInt(OpCode.closeSession);
      writer.writeLongFromDouble(adler32(body.bytes, 0, body.length));
      writer.writeBuffer(body.written());
      writer.writeByte(0x42);
      this.zxid = zxid;
    }
    this.files.set(`log.${zxids[0]?.toString(16)}`, writer.toBytes());
    return this;
  }

  /** Writes a snapshot with only the root. With null, it does not record the end of its walk. */
  snapshot(zxid: number, coveredZxid: number | null = zxid): this {
    const writer = new JuteWriter();
    const seal = () => {
      writer.writeLongFromDouble(adler32(writer.bytes, 0, writer.length));
      writer.writeString('/');
    };
    for (const value of [0x5a4b534e, 2, -1, -1, 0, 0]) writer.writeInt(value);
    // The root: the lengths of its path and its data, its ACL, and its stat.
    writer.reserve(4 + 4 + 8 + 60);
    writer.writeString('/');
    seal();
    if (coveredZxid !== null) {
      writer.writeLongFromDouble(coveredZxid);
      for (const value of [2, 0, 0]) writer.writeInt(value);
      seal();
    }
    this.files.set(`snapshot.${zxid.toString(16)}`, writer.toBytes());
    return this;
  }

  #file(path: string) {
    const bytes = this.files.get(path.slice(1));
    if (bytes === undefined) throw new DiskError('ENOENT', path, 'read');
    return memoryFile(bytes);
  }
}
