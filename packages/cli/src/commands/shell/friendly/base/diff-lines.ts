import { shellLimits } from '@meerkat/shell';
import { structuredPatch } from 'diff';
import { plainStyle, type Style } from '../../../../base/terminal/style.ts';
import { formatText, textOf } from './data-text.ts';

/** Returns the difference of two values as printable lines. JSON is compared when indented. */
export function diffLines(
  before: Uint8Array | null,
  after: Uint8Array | null,
  style: Style,
): string[] {
  if (Buffer.from(before ?? []).equals(after ?? new Uint8Array())) return [];
  const sizes = `${before?.length ?? 0} and ${after?.length ?? 0} bytes`;
  const [a, b] = [textOf(before), textOf(after)];
  if (a === undefined || b === undefined) return [`Binary data differs: ${sizes}`];
  const shown = (text: string): string => text && `${formatText(text, plainStyle)}\n`;
  const options = { context: 2, maxEditLength: shellLimits.diffLinesMax };
  const hunks = structuredPatch('', '', shown(a), shown(b), '', '', options)?.hunks;
  if (hunks === undefined) return [`Too many lines differ: ${sizes}`];
  if (hunks.length === 0) return [`Only the formatting differs: ${sizes}`];
  const paint = (line: string): string =>
    line.startsWith(' ') ? line : style(line.startsWith('+') ? 'green' : 'red', line);
  return hunks.flatMap(({ lines }) => [style('dim', '…'), ...lines.map(paint)]).slice(1);
}
