import { Icon } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { t } from '../base/language.ts';

/** The scrolling part of a panel. The keyboard can reach it. */
export function Pane<Row>({ label, followsEnd, selection, children }: PaneProps<Row>) {
  const pane = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (pane.current !== null) revealSelected(pane.current);
  }, [selection?.selected]);
  return (
    <figure
      ref={pane}
      class={followsEnd ? 'pane follows-end' : 'pane'}
      aria-label={label}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys scroll it (WCAG 2.1.1)
      tabIndex={0}
      onKeyDown={(event) => selection && moveSelection(event, selection)}
    >
      {children}
    </figure>
  );
}

/** A table with titles that only screen readers show. Its rows must explain themselves. */
export function Rows(props: {
  kind: string;
  titles: readonly string[];
  children: ComponentChildren;
}) {
  return (
    <table class={`pane-rows ${props.kind}`}>
      <thead>
        <tr>
          {props.titles.map((title) => (
            <th key={title}>
              <span class="spoken">{title}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{props.children}</tbody>
    </table>
  );
}

/** The search field in the header of a panel. */
export function Filter(props: {
  label: string;
  example: string;
  value: string;
  onChange: (value: string) => void;
}) {
  return (
    <span class="filter">
      <Icon name="search" />
      <input
        type="search"
        aria-label={props.label}
        placeholder={t(`Filter: ${props.example}`, `筛选：${props.example}`)}
        spellcheck={false}
        value={props.value}
        onInput={({ currentTarget }) => props.onChange(currentTarget.value)}
      />
    </span>
  );
}

interface PaneProps<Row> {
  label: string;
  /** Keeps the last line in view while lines are added, unless the user has scrolled up. */
  followsEnd?: boolean;
  /** Lets the arrow keys choose a row. The chosen one must have `aria-current`. */
  selection?: Selection<Row>;
  children: ComponentChildren;
}

interface Selection<Row> {
  readonly rows: readonly Row[];
  readonly selected: Row | null;
  readonly select: (row: Row | null) => void;
}

function moveSelection<Row>(event: KeyboardEvent, { rows, selected, select }: Selection<Row>) {
  const at = selected === null ? -1 : rows.indexOf(selected);
  if (event.key === 'ArrowUp') select(rows[(at < 0 ? rows.length : at) - 1] ?? selected);
  else if (event.key === 'ArrowDown') select(rows[at + 1] ?? selected);
  else if (event.key === 'Escape') select(null);
  else return;
  event.preventDefault();
}

/** Unlike `scrollIntoView`, this leaves the page where it is. */
function revealSelected(pane: HTMLElement): void {
  const row = pane.querySelector('[aria-current=true]')?.getBoundingClientRect();
  if (row === undefined) return;
  const { top, bottom } = pane.getBoundingClientRect();
  pane.scrollTop += Math.min(row.top - top, Math.max(row.bottom - bottom, 0));
}
