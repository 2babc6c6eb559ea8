/**
 * The operations that ClickHouse Keeper adds to ZooKeeper's protocol. Each request begins with a
 * path.
 *
 * ```
 * operation             after the path                  reply
 * filteredList          bool watch, byte filter         names, Stat of the parent
 * listWithStatsAndData  the same, bool Stats, bool data the same, Stats, data
 * listRecursive         unsigned limit                  paths
 * checkNotExists        int version
 * checkStat             int version, Stat
 * createIfNotExists     like create                     path
 * tryRemove             int version
 * removeRecursive       unsigned limit
 * ```
 */
import { JuteError } from './jute/jute-error.ts';
import type { JuteReader } from './jute/jute-reader.ts';
import { OpCode } from './opcodes.ts';

/** Whether a code is that of one of Keeper's writes or checks. */
export function isKeeperWrite(type: number): boolean {
  return type >= OpCode.checkNotExists && type <= OpCode.tryRemove;
}

/**
 * Skips the fields after the path of one of Keeper's operations.
 *
 * @returns false, without effect, for createIfNotExists and for the operations of ZooKeeper
 * @throws JuteError
 */
export function skipKeeperFields(reader: JuteReader, type: number): boolean {
  const bytes = type < OpCode.filteredList ? undefined : fieldBytes.get(type);
  if (bytes === undefined) return false;
  if (reader.remaining < bytes) throw new JuteError(`Operation ${type} ends before its last field`);
  reader.position += bytes;
  return true;
}

const fieldBytes: ReadonlyMap<number, number> = new Map([
  [OpCode.filteredList, 2],
  [OpCode.listWithStatsAndData, 4],
  [OpCode.listRecursive, 4],
  [OpCode.checkNotExists, 4],
  [OpCode.checkStat, 72],
  [OpCode.tryRemove, 4],
  [OpCode.removeRecursive, 4],
]);
