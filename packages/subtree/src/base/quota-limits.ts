import { decodeUtf8 } from '@meerkat/protocol';

/** The parent of all quotas (`Quotas.java`). */
export const quotaRoot = '/zookeeper/quota';
export const limitName = 'zookeeper_limits';
export const statName = 'zookeeper_stats';

/** The path of the znode with the limits of a subtree. */
export function limitPath(path: string): string {
  return `${quotaRoot}${path}/${limitName}`;
}

/** The path of the znode with the usage of a subtree. */
export function usagePath(path: string): string {
  return `${quotaRoot}${path}/${statName}`;
}

/**
 * The limits or the usage of a quota in the format of `StatsTrack.java`:
 * `count=4,bytes=5=;byteHardLimit=6;countHardLimit=7`, where -1 is unlimited. The second `=` makes
 * servers before 3.7 ignore the hard limits.
 */
export class QuotaLimits {
  readonly #values = new Map<string, number>();

  /** Parses the data of a znode. */
  static parse(data: Uint8Array | null): QuotaLimits {
    const limits = new QuotaLimits();
    const text = data === null ? '' : decodeUtf8(data, 0, data.length);
    for (const pair of text.split(/[,;]+/)) {
      const [name = '', value = ''] = pair.split('=');
      if (name !== '') limits.#values.set(name, value === '' ? -1 : Number(value));
    }
    return limits;
  }

  /** A quota without limits. */
  static unlimited(): QuotaLimits {
    const limits = new QuotaLimits();
    for (const name of ['count', 'bytes', 'countHardLimit', 'byteHardLimit']) limits.set(name, -1);
    return limits;
  }

  get(name: string): number {
    return this.#values.get(name) ?? -1;
  }

  set(name: string, value: number): this {
    this.#values.set(name, value);
    return this;
  }

  toString(): string {
    const start = `count=${this.get('count')},bytes=${this.get('bytes')}`;
    const others = [...this.#values.keys()].filter((name) => name !== 'count' && name !== 'bytes');
    if (others.length === 0) return start;
    return `${start}=${others
      .sort()
      .map((name) => `;${name}=${this.get(name)}`)
      .join('')}`;
  }
}
