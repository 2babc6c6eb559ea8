import { useRef, useState } from 'preact/hooks';
import { limits } from '../../recording/limits.ts';
import { t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';

interface CommandLineProps {
  prompt: string;
  placeholder: string;
  complete: (line: string) => string;
  onEnter: (line: string) => void;
}

/** The input of a terminal. The arrow keys recall earlier lines, and Tab completes. */
export function CommandLine({ prompt, placeholder, complete, onEnter }: CommandLineProps) {
  const [line, setLine] = useState('');
  const history = useRef({ lines: [] as string[], at: 0 }).current;
  const recall = (step: number) => {
    history.at = Math.max(0, Math.min(history.at + step, history.lines.length));
    setLine(history.lines[history.at] ?? '');
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.isComposing || event.shiftKey) return;
    if (event.key === 'ArrowUp') recall(-1);
    else if (event.key === 'ArrowDown') recall(1);
    // With nothing to complete, Tab moves the focus as usual.
    else if (event.key === 'Tab' && complete(line) !== line) setLine(complete(line));
    else return;
    event.preventDefault();
  };
  const onSubmit = (event: Event) => {
    event.preventDefault();
    if (line.trim() === '') return;
    history.lines = [...history.lines, line].slice(-pageLimits.historyLinesMax);
    history.at = history.lines.length;
    setLine('');
    onEnter(line);
  };
  return (
    <form class="command-line" onSubmit={onSubmit}>
      <samp>{prompt}</samp>
      <input
        aria-label={t('Command', '命令')}
        placeholder={placeholder}
        maxLength={limits.lineLengthMax}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        // A long command moves below the prompt.
        style={{ flexBasis: `${line.length + 2}ch` }}
        value={line}
        onInput={({ currentTarget }) => setLine(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
    </form>
  );
}
