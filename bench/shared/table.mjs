// Formats numbers and tables as text.

/**
 * Prints a table. The first column is left-aligned, the others are right-aligned.
 * @param {string} title
 * @param {string[]} head
 * @param {(string | number)[][]} rows
 */
export function printTable(title, head, rows) {
  console.log(`\n${title}\n\n${formatTable(head, rows)}`);
}

/**
 * Returns a table in Markdown.
 * @param {string[]} head
 * @param {(string | number)[][]} rows
 * @param {number} textColumns the first columns, which are left-aligned
 */
export function formatTable(head, rows, textColumns = 1) {
  const all = [head, ...rows.map((row) => row.map(String))];
  const widths = head.map((_, i) => Math.max(...all.map((row) => row[i]?.length ?? 0)));
  const line = (/** @type {string[]} */ row) =>
    `| ${widths
      .map((width, i) => {
        const cell = row[i] ?? '';
        return i < textColumns ? cell.padEnd(width) : cell.padStart(width);
      })
      .join(' | ')} |`;
  const rule = widths.map((width, i) => `${'-'.repeat(width + 1)}${i < textColumns ? '-' : ':'}`);
  return [line(head), `|${rule.join('|')}|`, ...all.slice(1).map(line)].join('\n');
}

/** @param {readonly number[]} values */
export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** @param {number} value */
export function whole(value) {
  return Number.isFinite(value) ? Math.round(value).toLocaleString('en-US') : '-';
}

/**
 * Formats a figure for a page, with two significant digits: runs share no more.
 * @param {number} value
 */
export function rounded(value) {
  if (value === Number.POSITIVE_INFINITY) return '∞';
  return Number.isNaN(value) ? '-' : value.toLocaleString('en-US', { maximumSignificantDigits: 2 });
}

/** @param {number} us */
export function milliseconds(us) {
  return Number.isFinite(us) ? `${(us / 1000).toFixed(us < 10_000 ? 2 : 1)} ms` : '-';
}

/** @param {number} bytes */
export function megabytes(bytes) {
  return `${(bytes / 1e6).toFixed(0)} MB`;
}

/** @param {boolean} isMet */
export function targetResult(isMet) {
  return isMet ? 'met' : 'missed';
}

/**
 * Formats a number with a fixed number of decimal places.
 * @param {number} value
 * @param {number} digits
 */
export function fixed(value, digits) {
  return Number.isFinite(value) ? value.toFixed(digits) : '-';
}

/**
 * Formats the ratio of two numbers.
 * @param {number} value
 * @param {number} base
 */
export function ratio(value, base) {
  return Number.isFinite(value / base) ? `${(value / base).toFixed(1)} x` : '-';
}
