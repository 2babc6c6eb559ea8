/** The data of a znode. */
export type Value = Uint8Array | null;

/** Returns a value as text; undefined unless it is UTF-8 without control characters. */
export function valueText(value: Value): string | undefined {
  try {
    const text = strictUtf8.decode(value ?? undefined);
    return /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Splits a text into lines. The last one needs no line feed. */
export function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
}

/** Returns the offset of the first byte that differs; -1 for equal values. Null counts as empty. */
export function firstDifference(a: Value, b: Value): number {
  const length = Math.max(a?.length ?? 0, b?.length ?? 0);
  for (let at = 0; at < length; at++) if (a?.[at] !== b?.[at]) return at;
  return -1;
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
