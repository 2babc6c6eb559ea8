import { defaultLimits, type Random, Replica } from '@meerkat/engine';
import {
  ManualClock,
  ProcessClock,
  type ScriptedServer,
  type SimulatedConnection,
  SimulatedDisk,
  SimulatedNetwork,
  sha1,
  simulatedSigner,
  Violation,
} from '@meerkat/world';
import { numberedFilesOf } from '../members/disk-listing.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { plainGzip } from '../members/plain-gzip.ts';

/** A standalone server on a copy of a member's durable files, with a clock of its own. */
export class RecoveredCopy implements ScriptedServer<SimulatedConnection> {
  readonly name: string;
  readonly replica: Replica;
  readonly clock: ManualClock;
  /** The zxid at which the walk of its snapshot began. */
  readonly snapshotZxid: number;
  readonly #network: SimulatedNetwork;

  /** @throws Violation when it cannot be recovered */
  constructor(member: EnsembleMember) {
    const { config } = member;
    this.name = `a copy of the disk of ${member.id}`;
    this.clock = new ManualClock(member.wallMs);
    this.#network = new SimulatedNetwork(new ProcessClock(this.clock), {
      onClientOpened: (id, info) => this.replica.onClientOpened(id, info),
      onClientBytes: (id, bytes, start, end) => this.replica.onClientBytes(id, bytes, start, end),
      onClientClosed: (id) => this.replica.onClientClosed(id),
      onTurnEnd: () => this.replica.onTurnEnd(),
    });
    const disk = copyOfNewest(member, this.clock);
    this.replica = new Replica(
      { clock: this.clock, network: this.#network, disk, random: noRandom },
      // With small limits, it could refuse every question.
      {
        ...config,
        ensemble: null,
        txnLog: { ...config.txnLog, preAllocSizeKb: 0 },
        limits: defaultLimits,
      },
      {
        onRecovered: () => {},
        onLogFailed: () => {},
        onSlowSync: () => {},
        onSnapshotWritten: () => {},
        onSnapshotFailed: () => {},
        onClientRefused: () => {},
        onSessionExpired: () => {},
        onSoftQuotaExceeded: () => {},
        onWriteRefused: () => {},
      },
      { digestHash: sha1, passwordSigner: simulatedSigner('copy'), admitSession: () => true },
    );
    try {
      this.snapshotZxid = this.replica.start().snapshot?.zxid ?? 0;
    } catch (error) {
      const detail = `${member.id}: ${String(error)}`;
      throw new Violation('a disk that lost nothing can be recovered', detail);
    }
  }

  connect(address?: string): SimulatedConnection {
    return this.#network.connect(address);
  }

  settle(): void {
    this.clock.advance(0);
  }

  advance(ms: number): void {
    this.clock.advance(ms);
  }
}

/**
 * A disk with the input of recovery: the durable parts of the newest snapshot and the logs after
 * it.
 */
function copyOfNewest(member: EnsembleMember, clock: ManualClock): SimulatedDisk {
  const copy = new SimulatedDisk(clock, { gzip: plainGzip });
  const { snapshots, logs } = numberedFilesOf(member);
  const newest = snapshots.at(-1);
  if (newest === undefined) return copy;
  const first = logs.findLastIndex(({ zxid }) => zxid <= newest.zxid);
  for (const { path } of [newest, ...logs.slice(Math.max(0, first))])
    copy.place(path, member.disk.durableContent(path) as Uint8Array);
  return copy;
}

/** Leaves the simulation's own random numbers as they are. */
const noRandom: Random = { below: () => 0 };
