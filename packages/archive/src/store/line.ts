import { timeIn } from '@meerkat/engine';
import { asZxid, type Zxid } from '@meerkat/protocol';
import { beginPhase } from '../base/phases.ts';
import { Chain } from './chain.ts';
import type { CheckedStore } from './checked-store.ts';
import { observed } from './chunks.ts';
import {
  type FullBackup,
  fullBackupShape,
  historyShape,
  type LineOrigin,
  rangeShape,
  type SnapshotFacts,
} from './documents.ts';
import { leadingNumber, numberName, zxidName } from './layout.ts';
import type { Chunks } from './ports.ts';

/**
 * One history without a fork: full backups, and ranges of consecutive transactions. Each range
 * begins with a full backup. A line has more than one range only if transactions are missing.
 */
export class Line {
  readonly number: number;
  readonly origin: LineOrigin;
  /** The start of the line's keys, including the slash. */
  readonly prefix: string;
  readonly objects: CheckedStore;
  readonly #suffix: string;
  #historyId: string | null = null;

  /** @param suffix the end of the keys of snapshots and segments */
  constructor(objects: CheckedStore, suffix: string, number: number, origin: LineOrigin) {
    this.number = number;
    this.origin = origin;
    this.prefix = `${numberName(number)}/`;
    this.objects = objects;
    this.#suffix = suffix;
  }

  /** The value of `--source` that names this line. */
  get address(): string {
    return `${this.objects.store.address}/${numberName(this.number)}`;
  }

  /** Returns the id of the line's history; null until a member with an id has continued it. */
  async historyId(): Promise<string | null> {
    if (this.#historyId !== null) return this.#historyId;
    for await (const key of this.objects.store.list(`${this.prefix}history.json`)) {
      this.#historyId = (await this.objects.document(key, historyShape)).historyId;
    }
    return this.#historyId;
  }

  /** Gives the line an id, unless it has one. */
  async recordHistoryId(historyId: string): Promise<void> {
    const key = `${this.prefix}history.json`;
    if (await this.objects.putDocument(key, { historyId })) this.#historyId = historyId;
  }

  /** Records that the members of an earlier line have served while this was the newest one. */
  async addRival({ number }: Line): Promise<void> {
    await this.objects.putDocument(`${this.prefix}rivals/${numberName(number)}.json`, {});
  }

  /** Returns the numbers of the lines that `addRival` has recorded. */
  async rivals(): Promise<number[]> {
    const folder = `${this.prefix}rivals/`;
    const numbers: number[] = [];
    for await (const key of this.objects.store.list(folder)) {
      const number = leadingNumber(key.slice(folder.length));
      if (number !== null) numbers.push(number);
    }
    return numbers;
  }

  /** Whether a range has begun. Logs and restored members show that even if its start is lost. */
  async hasBegun(): Promise<boolean> {
    for (const folder of ['ranges/', 'logs/', 'restore/ready/']) {
      for await (const key of this.objects.store.list(`${this.prefix}${folder}`)) {
        if (/\/(\d+\.json|log\.[^/]+)$/.test(key)) return true;
      }
    }
    return false;
  }

  /** Returns the manifests, oldest first. The log may not reach the `coveredZxid` of some. */
  async fullBackups(): Promise<FullBackup[]> {
    const backups: FullBackup[] = [];
    for await (const key of this.objects.store.list(`${this.prefix}snapshots/`)) {
      if (key.endsWith('.json')) backups.push(await this.objects.document(key, fullBackupShape));
    }
    return backups.sort((a, b) => a.zxid - b.zxid || a.createdMs - b.createdMs);
  }

  /**
   * Stores an uncompressed snapshot, and then its manifest. The key has a random tag, because the
   * snapshots of two members can have the same zxid and differ.
   *
   * @param sizeBytes an estimate, for the progress
   */
  async addFullBackup(
    facts: SnapshotFacts,
    snapshot: Chunks,
    sizeBytes?: number,
  ): Promise<FullBackup> {
    const name = `snapshot.${zxidName(facts.zxid)}.${this.objects.codec.randomHex(6)}`;
    const key = `${this.prefix}snapshots/${name}${this.#suffix}`;
    const advance = beginPhase({ name: 'Storing a full backup', unit: 'byte', total: sizeBytes });
    const content = observed(snapshot, ({ length }) => advance(length));
    const backup = { ...facts, key, ...(await this.objects.putStream(key, content)) };
    await this.objects.putDocument(manifestKey(backup), backup);
    return backup;
  }

  /** Yields an uncompressed snapshot. Damage may be reported only after the last chunk. */
  readSnapshot({ key, sha256, sizeBytes: total }: FullBackup): AsyncGenerator<Uint8Array> {
    const advance = beginPhase({ name: 'Fetching a full backup', unit: 'byte', total });
    return this.objects.stream(key, sha256, advance);
  }

  /** Begins a range at a full backup. Returns false if it has begun at another zxid. */
  beginRange(number: number, { zxid }: FullBackup): Promise<boolean> {
    return this.objects.putDocument(this.rangeKey(number), { baseZxid: zxid });
  }

  /** Returns the key of the document that begins a range. */
  rangeKey(number: number): string {
    return `${this.prefix}ranges/${numberName(number)}.json`;
  }

  /** Returns the chains of the ranges after a number, oldest first. */
  async chains(afterNumber = 0): Promise<Chain[]> {
    const folder = `${this.prefix}ranges/`;
    const chains: Chain[] = [];
    for await (const key of this.objects.store.list(folder, this.rangeKey(afterNumber))) {
      const number = leadingNumber(key.slice(folder.length));
      if (number === null) continue;
      const { baseZxid } = await this.objects.document(key, rangeShape);
      const prefix = `${this.prefix}logs/${numberName(number)}/`;
      chains.push(new Chain(this.objects, { number, baseZxid, prefix, suffix: this.#suffix }));
    }
    return chains;
  }

  /** Returns the ranges that can be restored, oldest first. */
  async ranges(): Promise<Range[]> {
    const backups = await this.fullBackups();
    const ranges: Range[] = [];
    for (const chain of (await this.chains()).reverse()) {
      const end = await chain.end();
      // A slow archiver can extend a chain after the next range has begun.
      const nextZxid = ranges[0]?.chain.baseZxid ?? Infinity;
      const throughZxid = asZxid(Math.min(end.zxid, nextZxid));
      const record = throughZxid === end.zxid ? end.record : null;
      const fullBackups = backups.filter(
        ({ zxid, coveredZxid }) =>
          zxid >= chain.baseZxid && zxid < nextZxid && coveredZxid <= throughZxid,
      );
      if (fullBackups.length === 0) continue;
      const fromZxid = asZxid(Math.min(...fullBackups.map(({ coveredZxid }) => coveredZxid)));
      const throughTimeMs = record === null ? null : timeIn(record, 0);
      ranges.unshift({ chain, fullBackups, fromZxid, throughZxid, throughTimeMs });
    }
    return ranges;
  }
}

/** A part of a line in which the tree can be restored at every zxid. */
export interface Range {
  readonly chain: Chain;
  /** At least one, oldest first. The chain has all transactions after the `zxid` of each. */
  readonly fullBackups: readonly FullBackup[];
  readonly fromZxid: Zxid;
  readonly throughZxid: Zxid;
  /** The time of the last transaction; null if the range ends at a snapshot. */
  readonly throughTimeMs: number | null;
}

/** The states between two zxids, which cannot be restored. */
export interface RangeGap {
  readonly afterZxid: Zxid;
  readonly beforeZxid: Zxid;
}

/** Returns the gaps between ranges, oldest first. */
export function gapsBetween(ranges: readonly Range[]): RangeGap[] {
  return ranges.flatMap(({ fromZxid: beforeZxid }, index) => {
    const afterZxid = ranges[index - 1]?.throughZxid ?? beforeZxid;
    return beforeZxid > afterZxid + 1 ? [{ afterZxid, beforeZxid }] : [];
  });
}

/** Returns the key of a snapshot's manifest. */
export function manifestKey({ key }: FullBackup): string {
  return key.replace(/(\.gz)?$/, '.json');
}
