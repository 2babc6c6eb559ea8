/**
 * A run as a file: JSON, compressed with gzip. A link repeats a run only in the build that has made
 * it; a file has the events themselves, so other builds can show it.
 */
import { fields, isNumber, isSeedOptions, isText, listOf, orNull } from './checks.ts';
import { isSeedEvent, isTime } from './event-checks.ts';
import { seedLimits } from './limits.ts';
import type { BrokenPromise, SeedRun } from './seed-run.ts';

/** Returns the content of the file. */
export function writeSeedFile(run: SeedRun): Promise<Blob> {
  const json = new Blob([JSON.stringify(run)]).stream();
  return new Response(json.pipeThrough(new CompressionStream('gzip'))).blob();
}

/** Returns null if the file is damaged, holds no run, or expands to more than `bytesMax`. */
export async function readSeedFile(
  file: Blob,
  bytesMax: number = seedLimits.fileBytesMax,
): Promise<SeedRun | null> {
  const json = file
    .stream()
    .pipeThrough(new DecompressionStream('gzip'))
    .pipeThrough(atMost(bytesMax));
  const run: unknown = await new Response(json).json().catch(() => null);
  return isRun(run) && isInOrder(run) ? run : null;
}

function atMost(bytesMax: number): TransformStream<Uint8Array, Uint8Array> {
  let bytes = 0;
  return new TransformStream({
    transform(chunk, output) {
      bytes += chunk.length;
      if (bytes > bytesMax) output.error(new RangeError('The file is too large'));
      else output.enqueue(chunk);
    },
  });
}

function isInOrder({ events, endMs }: SeedRun): boolean {
  return events.every(({ timeMs }, index) => timeMs <= (events[index + 1]?.timeMs ?? endMs));
}

const isRun = fields<SeedRun>({
  options: isSeedOptions,
  hash: isText,
  violation: orNull(fields<BrokenPromise>({ rule: isText, detail: isText })),
  events: listOf(isSeedEvent),
  endMs: isTime,
  droppedMessages: isNumber,
});
