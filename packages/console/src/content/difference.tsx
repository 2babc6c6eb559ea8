import type { ZnodeData } from '@meerkat/api';
import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import { limits } from '../base/limits.ts';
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
          const signed = (sign: string) => value.replace(/\n$/, '').replace(/^/gm, `${sign} `);
          if (added) return <ins key={index}>{signed('+')}</ins>;
          if (removed) return <del key={index}>{signed('−')}</del>;
          return <span key={index}>{signed(' ')}</span>;
        })}
      </pre>
    </Scroller>
  );
}

/** Data in a form that can be compared by lines: indented JSON, text, or a hex dump. */
export function comparable(encoded: ZnodeData): string {
  if (encoded.encoding === 'base64') return hexDump(decode(encoded));
  const text = encoded.data ?? '';
  return isJson(text) ? indentJson(text) : text;
}

function compare(from: string, to: string) {
  const replaced = [
    { value: from, added: false, removed: true },
    { value: to, added: true, removed: false },
  ];
  return diffLines(from, to, { maxEditLength: limits.diffEdits }) ?? replaced;
}
