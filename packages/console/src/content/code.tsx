import { useMemo } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { Scroller } from '../widgets/layout.tsx';
import { colourJson, indentJson } from './json.ts';

interface CodeProps {
  label: string;
  text: string;
  /** `json` needs valid JSON, and indents and colours it. `columns` does not wrap lines. */
  as?: 'text' | 'json' | 'columns';
}

/** Text in a font of fixed width. */
export function Code({ label, text, as = 'text' }: CodeProps) {
  const content = useMemo(() => (as === 'json' ? jsonLines(indentJson(text)) : text), [text, as]);
  return (
    <Scroller label={label}>
      <pre class={`code as-${as}`}>{content}</pre>
    </Scroller>
  );
}

function jsonLines(json: string) {
  if (json.length > limits.colouredCharacters) return json;
  return json.split('\n').map((line, number) => (
    <span key={number} class="line">
      {colourJson(line).map(({ text, kind }, at) =>
        kind ? (
          <span key={at} class={kind}>
            {text}
          </span>
        ) : (
          text
        ),
      )}
    </span>
  ));
}
