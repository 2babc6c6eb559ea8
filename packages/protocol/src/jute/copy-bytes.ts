/**
 * Copies `source[start, end)` to `target` at offset `at`. The ranges must not overlap.
 *
 * `Uint8Array.set` needs a new array for a part of its source, which costs more than copying a
 * typical request. So short ranges are copied eight bytes at a time.
 */
export function copyBytes(
  source: DataView,
  start: number,
  end: number,
  target: DataView,
  at: number,
): void {
  const count = end - start;
  if (count < 8 || count > wordCopyBytesMax) return copyOther(source, start, count, target, at);
  const last = count - 8;
  for (let i = 0; i < last; i += 8) copyWord(source, start + i, target, at + i);
  copyWord(source, start + last, target, at + last);
}

/** Above this length, `set` is faster. */
const wordCopyBytesMax = 384;

/** A double keeps all its bits, unless it is a NaN. */
function copyWord(source: DataView, from: number, target: DataView, to: number): void {
  const word = source.getFloat64(from, true);
  if (Number.isNaN(word)) {
    target.setInt32(to, source.getInt32(from, true), true);
    target.setInt32(to + 4, source.getInt32(from + 4, true), true);
  } else {
    target.setFloat64(to, word, true);
  }
}

function copyOther(source: DataView, from: number, count: number, target: DataView, to: number) {
  if (count < 8) {
    for (let i = 0; i < count; i++) target.setUint8(to + i, source.getUint8(from + i));
    return;
  }
  const bytes = new Uint8Array(source.buffer, source.byteOffset + from, count);
  new Uint8Array(target.buffer, target.byteOffset + to, count).set(bytes);
}
