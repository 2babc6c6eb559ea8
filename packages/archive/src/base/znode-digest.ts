import { crc32 } from '@meerkat/engine';
import { JuteWriter, utf8 } from '@meerkat/protocol';
import type { PastZnode } from './znode.ts';

/** Returns the share of a znode in the digest of its tree (`DigestCalculator.java`, version 2). */
export function znodeDigest(znode: PastZnode): bigint {
  if (!isDigested(znode.path)) return 0n;
  const writer = scratch.clear();
  for (const bytes of [utf8(znode.path === '/' ? '' : znode.path), znode.data]) {
    if (bytes !== null) writer.writeBytes(bytes, 0, bytes.length);
  }
  for (const value of [znode.czxid, znode.mzxid, znode.pzxid, znode.ctime, znode.mtime]) {
    writer.writeLongFromDouble(value);
  }
  for (const value of [znode.version, znode.createCounter, znode.aversion]) writer.writeInt(value);
  const owner = ephemeralOwnerOf(znode);
  writer.writeLong(Number(BigInt.asIntN(32, owner >> 32n)), Number(BigInt.asIntN(32, owner)));
  return BigInt(crc32(writer.written()));
}

const scratch = new JuteWriter(256);

/** Whether the digest of a tree covers a znode. */
export function isDigested(path: string): boolean {
  return !path.startsWith('/zookeeper/');
}

/** Returns a digest that is given in two halves as an unsigned number. */
export function joinDigest(hi: number, lo: number): bigint {
  return (BigInt(hi >>> 0) << 32n) | BigInt(lo >>> 0);
}

function ephemeralOwnerOf({ kind, owner, ttlMs }: PastZnode): bigint {
  if (kind === 'container') return 1n << 63n;
  return kind === 'ttl' ? (0xffn << 56n) | BigInt(ttlMs ?? 0) : BigInt(owner ?? 0);
}
