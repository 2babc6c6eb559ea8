import type { ZnodeData } from '@meerkat/api';
import { readableData } from '@meerkat/api/text';
import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { t } from '../language/translate.ts';
import { Scroller } from '../widgets/layout.tsx';
import { decode, hexDump } from './bytes.ts';
import { indentJson, isJson } from './json.ts';

/** The lines that differ between two texts, among those that are equal. */
export function Difference({ label, from, to }: { label: string; from: string; to: string }) {
  const blocks = useMemo(() => compare(from, to), [from, to]);
  return (
    <Scroller label={label}>
      <pre class="code difference">
        {blocks.map(({ value, added, removed }, index) => {
          const lines = value.replace(/\n$/, '').split('\n');
          if (added) return <ins key={index}>{signed('+', lines)}</ins>;
          if (removed) return <del key={index}>{signed('−', lines)}</del>;
          return <span key={index}>{signed(' ', folded(lines))}</span>;
        })}
      </pre>
    </Scroller>
  );
}

/**
 * Data in a form that can be compared by lines: indented JSON, text, or a hex dump after what is
 * readable in it.
 */
export function comparable(encoded: ZnodeData): string {
  if (encoded.encoding !== 'base64') return indented(encoded.data ?? '');
  const bytes = decode(encoded);
  const readable = readableData(bytes);
  if (readable === null || readable.form === 'hex') return hexDump(bytes);
  return `${indented(readable.text)}\n\n${hexDump(bytes)}`;
}

function indented(text: string): string {
  return isJson(text) ? indentJson(text) : text;
}

function compare(from: string, to: string) {
  const replaced = [
    { value: from, added: false, removed: true },
    { value: to, added: true, removed: false },
  ];
  return diffLines(from, to, { maxEditLength: limits.diffEdits }) ?? replaced;
}

function signed(sign: string, lines: readonly string[]): string {
  return lines.map((line) => `${sign} ${line}`).join('\n');
}

/** Leaves out the middle of many equal lines, so that no difference is far below the others. */
function folded(lines: readonly string[]): readonly string[] {
  const count = lines.length - 2 * limits.contextLines;
  if (count < 2) return lines;
  return lines.toSpliced(limits.contextLines, count, t('… {count} equal lines', { count }));
}
