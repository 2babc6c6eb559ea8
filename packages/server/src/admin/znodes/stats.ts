import type { ZnodeStat } from '@meerkat/api';
import { Stat } from '@meerkat/client';
import type { EncodedStat } from './answers.ts';

/** Converts a stat of the main thread or of the client to that of the API. */
export function statOf(source: EncodedStat | Stat): ZnodeStat {
  const stat = source instanceof Stat ? source : new Stat(source, 0);
  return {
    czxid: hex(stat.czxid),
    mzxid: hex(stat.mzxid),
    pzxid: hex(stat.pzxid),
    ctime: stat.ctimeMs,
    mtime: stat.mtimeMs,
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner === 0n ? null : hex(stat.ephemeralOwner),
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  };
}

/** Formats a 64-bit id as in the logs. */
export function hex(id: bigint): string {
  return `0x${BigInt.asUintN(64, id).toString(16)}`;
}
