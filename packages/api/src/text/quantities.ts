/** Formats a count: `81,000`. */
export function countText(count: number): string {
  return Math.round(count).toLocaleString('en-US');
}

/** Formats a latency: `0.06 ms`, `9.1 ms`, `412 ms`. */
export function latencyText(valueMs: number): string {
  if (valueMs >= 10) return `${countText(valueMs)} ms`;
  return `${Number(valueMs.toFixed(valueMs < 0.1 ? 2 : 1))} ms`;
}

/** Formats a size in decimal units: `412 B`, `1.2 GB`. */
export function bytesText(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  return `${Number((bytes / 1000 ** power).toFixed(power === 0 ? 0 : 1))} ${units[power]}`;
}
