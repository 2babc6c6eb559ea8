import { useMemo } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { t } from '../language/translate.ts';
import { Scroller } from '../widgets/layout.tsx';
import { compareTexts, indented } from './compare.ts';

interface DifferenceProps {
  label: string;
  from: string;
  to: string;
  /** Whether JSON is compared as it is, and not indented. */
  isVerbatim?: boolean;
}

/** The lines that differ between two texts, among those that are equal. */
export function Difference({ label, from, to, isVerbatim }: DifferenceProps) {
  const { kind, blocks } = useMemo(
    () => compareTexts(from, to, isVerbatim ? undefined : indented),
    [from, to, isVerbatim],
  );
  return (
    <>
      {kind === 'equal' && <p class="muted">{t('Nothing differs.')}</p>}
      {kind === 'whiteSpace' && <p class="muted">{t('Only white space differs.')}</p>}
      <Scroller label={label}>
        <pre class="code difference">
          {blocks.map(({ value, added, removed }, index) => {
            if (added) return <ins key={index}>{signed('+', shortened(value))}</ins>;
            if (removed) return <del key={index}>{signed('−', shortened(value))}</del>;
            return <span key={index}>{signed(' ', folded(value))}</span>;
          })}
        </pre>
      </Scroller>
    </>
  );
}

function signed(sign: string, lines: readonly string[]): string {
  return lines.map((line) => `${sign} ${line}`).join('\n');
}

function shortened(lines: readonly string[]): readonly string[] {
  const count = lines.length - limits.differingLines;
  return count > 0 ? [...lines.slice(0, -count), t('and {count} more', { count })] : lines;
}

/** Leaves out the middle of many equal lines, so that no difference is far below the others. */
function folded(lines: readonly string[]): readonly string[] {
  const count = lines.length - 2 * limits.contextLines;
  if (count < 2) return lines;
  return lines.toSpliced(limits.contextLines, count, t('… {count} equal lines', { count }));
}
