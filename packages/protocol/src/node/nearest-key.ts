/** The known key that is most like an unknown one. */
export interface NearestKey {
  readonly key: string;
  /** Whether they differ only in capitals, punctuation, and up to two letters. */
  readonly isMisspelt: boolean;
}

/** Finds the nearest of the known keys; null if more than half of the name would have to change. */
export function nearestKey(name: string, known: Iterable<string>): NearestKey | null {
  const letters = lettersOf(name);
  let best: NearestKey | null = null;
  let limit = Math.floor(letters.length / 2);
  for (const key of known) {
    const distance = editDistance(letters, lettersOf(key), limit);
    if (distance > limit) continue;
    best = { key, isMisspelt: distance <= Math.min(2, letters.length / 4) };
    limit = distance - 1;
  }
  return best;
}

function lettersOf(name: string): string {
  return name.toLowerCase().replace(/[^a-z\d]/g, '');
}

/** Levenshtein's distance, or some larger number if it is above the limit. */
function editDistance(one: string, other: string, limit: number): number {
  if (Math.abs(one.length - other.length) > limit) return Number.POSITIVE_INFINITY;
  const row = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (let i = 1; i <= one.length; i++) {
    let diagonal = i - 1;
    row[0] = i;
    for (let j = 1; j <= other.length; j++) {
      const [left = 0, above = 0] = [row[j - 1], row[j]];
      row[j] = Math.min(left + 1, above + 1, diagonal + (one[i - 1] === other[j - 1] ? 0 : 1));
      diagonal = above;
    }
  }
  return row[other.length] ?? 0;
}
