import { type Line, parseSegment, segmentReader } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { demand, isSameBytes } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';

/** Compares a store without packing with the history that the members have agreed on. */
export class StoreChecker {
  readonly #world: Pick<EnsembleWorld, 'agreed' | 'leadership'>;
  /** The last zxid of each chain, by its folder. */
  readonly #ends = new Map<string, number>();

  constructor(world: Pick<EnsembleWorld, 'agreed' | 'leadership'>) {
    this.#world = world;
  }

  /** The last transaction that was stored. */
  get storedZxid(): number {
    return Math.max(0, ...this.#ends.values());
  }

  /** Checks an object at the moment at which it appears. */
  onStored(key: string, bytes: Uint8Array): void {
    const folder = /^\d+\/logs\/\d+/.exec(key)?.[0];
    if (folder === undefined) return;
    for (const reader = segmentReader(bytes); reader.next();) {
      const committed = this.#world.agreed.committed(reader.zxid);
      const record = reader.bytes.subarray(reader.start, reader.end);
      const isCommitted = committed !== undefined && isSameBytes(committed.bytes, record);
      demand(isCommitted, 'a backup has only committed transactions', () => {
        return `${key} has ${formatZxid(reader.zxid)}`;
      });
    }
    const { previousZxid, end } = parseSegment(bytes);
    const lastZxid = this.#ends.get(folder) ?? previousZxid;
    demand(previousZxid === lastZxid, 'all archivers make one chain', () => {
      return `${key} continues ${formatZxid(previousZxid)}, not ${formatZxid(lastZxid)}`;
    });
    this.#ends.set(folder, end.zxid);
  }

  /** Checks the ranges that a line calls restorable. */
  async checkRanges(line: Line): Promise<void> {
    const { agreed, leadership } = this.#world;
    const rule = 'a restorable range has every transaction';
    for (const { chain, fullBackups, throughZxid } of await line.ranges()) {
      for (const { key, zxid, coveredZxid } of fullBackups) {
        const isCommitted = [zxid, coveredZxid].every((one) =>
          agreed.has(leadership.lastBefore(one)),
        );
        demand(isCommitted, 'a backup has only committed transactions', () => key);
      }
      // A prune removes the segments before the oldest full backup.
      const startZxid = fullBackups[0]?.zxid ?? chain.baseZxid;
      let lastZxid = leadership.lastBefore(startZxid);
      const detail = () => `range ${chain.number} lacks the one after ${formatZxid(lastZxid)}`;
      for await (const { bytes } of chain.segments(startZxid)) {
        for (const reader = segmentReader(bytes); reader.next(false);) {
          if (reader.zxid <= startZxid) continue;
          demand(agreed.committed(reader.zxid)?.before === lastZxid, rule, detail);
          lastZxid = reader.zxid;
        }
      }
      const neededZxid = Math.max(
        throughZxid,
        ...fullBackups.map(({ coveredZxid }) => coveredZxid),
      );
      demand(lastZxid >= leadership.lastBefore(neededZxid), rule, detail);
    }
  }
}
