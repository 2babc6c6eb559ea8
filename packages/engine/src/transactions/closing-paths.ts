/**
 * Chooses the paths that a closeSession lists (`CloseSessionTxn`), when all of them are too long
 * for a transaction.
 *
 * Applying a closeSession deletes every ephemeral znode of the session, listed or not. The list
 * serves replays over a fuzzy snapshot, in which some of the znodes are missing already: it tells
 * which parents have lost a child (ZOOKEEPER-3145). So one path per parent is enough.
 */
import type { JuteWriter } from '@meerkat/protocol';
import type { WriteContext } from './replica-state.ts';

/** Access to the ephemeral znodes. */
export interface PathSource<Ephemeral> {
  /** Writes the path as a jute string. */
  writePath(writer: JuteWriter, ephemeral: Ephemeral): void;
  /** Returns the same value for znodes with the same parent. */
  parentOf(ephemeral: Ephemeral): number | string;
}

/**
 * Writes the list, within `context.lengthMax`.
 *
 * @returns one znode of each parent that the list does not cover; another closeSession has to list
 *   them
 */
export function writePaths<Ephemeral>(
  context: Pick<WriteContext, 'writer' | 'lengthMax'>,
  ephemerals: readonly Ephemeral[],
  source: PathSource<Ephemeral>,
): readonly Ephemeral[] {
  const start = context.writer.length;
  if (writeWhileRoom(context, ephemerals, source) === ephemerals.length) return [];
  context.writer.length = start;
  const firsts = firstOfEachParent(ephemerals, source);
  const count = writeWhileRoom(context, beginningWith(firsts, ephemerals), source);
  // A path longer than a transaction is left out: no such znode can have been created.
  return [...firsts].slice(Math.max(1, count));
}

/**
 * Writes a vector with as many paths as fit.
 * @returns their number
 */
function writeWhileRoom<Ephemeral>(
  { writer, lengthMax }: Pick<WriteContext, 'writer' | 'lengthMax'>,
  ephemerals: Iterable<Ephemeral>,
  source: PathSource<Ephemeral>,
): number {
  const countAt = writer.reserve(4);
  let count = 0;
  for (const ephemeral of ephemerals) {
    const before = writer.length;
    source.writePath(writer, ephemeral);
    if (writer.length > lengthMax) {
      writer.length = before;
      break;
    }
    count++;
  }
  writer.view.setInt32(countAt, count);
  return count;
}

function firstOfEachParent<Ephemeral>(
  ephemerals: readonly Ephemeral[],
  source: PathSource<Ephemeral>,
): Set<Ephemeral> {
  const firsts = new Map<number | string, Ephemeral>();
  for (const ephemeral of ephemerals) {
    const parent = source.parentOf(ephemeral);
    if (!firsts.has(parent)) firsts.set(parent, ephemeral);
  }
  return new Set(firsts.values());
}

/** Yields `firsts`, and then the rest of `all`. A copy could take tens of megabytes. */
function* beginningWith<Item>(firsts: ReadonlySet<Item>, all: readonly Item[]): Generator<Item> {
  yield* firsts;
  for (const item of all) if (!firsts.has(item)) yield item;
}
