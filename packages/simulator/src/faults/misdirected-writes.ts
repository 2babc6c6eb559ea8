import { fileHeaderBytes, recordHeadBytes } from '@meerkat/engine';
import { isSameBytes, type SeededRandom, type SimulatedDisk, textOf } from '@meerkat/world';

/** Bytes of a file. */
interface Place {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/**
 * Simulates a write that lands at the wrong offset or in the wrong file. Half of the time a log
 * record overwrites another one, including its checksum, and is sometimes missing from its own
 * place. Otherwise arbitrary bytes land anywhere.
 * @param names the non-empty files of the directory
 * @param tearBytes the tail of the newest log that is spared, because damage there looks like a
 *   torn write
 * @returns a description of the damage; null if there was none
 */
export function misdirectWrite(
  disk: SimulatedDisk,
  directory: string,
  names: readonly string[],
  tearBytes: number,
  random: SeededRandom,
): string | null {
  const any = (): string | undefined => names[random.below(Math.max(1, names.length))];
  const logs = names.filter((name) => name.startsWith('log.'));
  const contentOf = (name: string): Uint8Array => disk.contentOf(`${directory}/${name}`);
  const records = random.percent(50)
    ? logs.flatMap((name) => recordsOf(name, contentOf(name)))
    : [];
  const [source, aim] =
    records.length > 0
      ? [records[random.below(records.length)], records[random.below(records.length)]]
      : [anyBytes(any(), contentOf, random), anyBytes(any(), contentOf, random)];
  if (source === undefined || aim === undefined) return null;
  const newest = newestOf(logs);
  const sparedFrom = (name: string): number =>
    name === newest ? usedBytes(contentOf(name)) - tearBytes : usedBytes(contentOf(name));
  const bytes = contentOf(source.name).slice(source.start, source.end);
  const before = contentOf(aim.name);
  const length = Math.min(bytes.length, sparedFrom(aim.name) - aim.start);
  if (length <= 0) return null;
  const after = before.slice();
  after.set(bytes.subarray(0, length), aim.start);
  // Digits that overwrite digits yield another valid epoch.
  if (aim.name.endsWith('Epoch') && /^\d+$/.test(textOf(after).trim())) return null;
  if (isSameBytes(before, after)) return null;
  write(disk, `${directory}/${aim.name}`, aim.start, bytes.subarray(0, length));
  const isMissed =
    records.includes(source) &&
    // Without its last record, a log still appears to end normally.
    source.end < Math.min(sparedFrom(source.name), usedBytes(contentOf(source.name)) - 1) &&
    random.percent(50);
  if (isMissed) {
    write(disk, `${directory}/${source.name}`, source.start, new Uint8Array(bytes.length));
  }
  const what = `${source.name}@${source.start}, ${length} bytes`;
  return `${what}, ${isMissed ? 'went' : 'went also'} to ${aim.name}@${aim.start}`;
}

function write(disk: SimulatedDisk, path: string, start: number, bytes: Uint8Array): void {
  bytes.forEach((byte, index) => {
    disk.corrupt(path, start + index, byte);
  });
}

function anyBytes(
  name: string | undefined,
  contentOf: (name: string) => Uint8Array,
  random: SeededRandom,
): Place | undefined {
  if (name === undefined) return undefined;
  const end = usedBytes(contentOf(name));
  if (end === 0) return undefined;
  const start = random.below(end);
  return { name, start, end: Math.min(end, start + 1 + random.below(1024)) };
}

function recordsOf(name: string, content: Uint8Array): Place[] {
  const places: Place[] = [];
  const view = new DataView(content.buffer, content.byteOffset, content.byteLength);
  for (let start = fileHeaderBytes; start + recordHeadBytes < content.length;) {
    const length = view.getInt32(start + lengthInHead);
    const end = start + recordHeadBytes + length + 1;
    if (length <= 0 || end > content.length) break;
    places.push({ name, start, end });
    start = end;
  }
  return places;
}

/** The newest of some files that have a zxid as their suffix. */
export function newestOf(names: readonly string[]): string | undefined {
  return [...names].sort((a, b) => zxidOf(a) - zxidOf(b)).at(-1);
}

function zxidOf(name: string): number {
  return Number.parseInt(name.slice(name.indexOf('.') + 1), 16);
}

/** The size without the zeros at the end. */
export function usedBytes(content: Uint8Array): number {
  let length = content.length;
  while (length > 0 && content[length - 1] === 0) length--;
  return length;
}

const lengthInHead = 8;
