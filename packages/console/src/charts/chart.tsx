import type { History } from '@meerkat/api';
import { useEffect, useRef, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { useStore } from '../base/store.ts';
import { theme } from '../base/theme.ts';
import { formatSpan } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Scroller } from '../widgets/layout.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Time } from '../widgets/values.tsx';
import type { ChartDefinition } from './definitions.ts';
import { createPlot, type Plot } from './plot.ts';

interface ChartProps {
  chart: ChartDefinition;
  history: History;
}

/** A plot with its newest values, or those under the pointer. A large one has axes. */
export function Chart({ chart, history, isLarge = false }: ChartProps & { isLarge?: boolean }) {
  const element = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<Plot>();
  const [pointed, setPointed] = useState<number>();
  const colours = useStore(theme);
  const { timesMs } = history;
  const lines = Object.keys(chart.series).map((name) => history.series[name] ?? []);
  const peak = highest(lines.flat());
  useEffect(() => {
    if (element.current === null) return undefined;
    const created = createPlot(element.current, chart, isLarge, setPointed);
    setPlot(created);
    return () => created.close();
  }, [colours]);
  useEffect(() => plot?.show(timesMs, lines), [plot, history]);
  return (
    <>
      <p class="readings">
        {Object.values(chart.series).map((label, index) => (
          <span key={label}>
            <b>{chart.format(lines[index]?.at(pointed ?? -1))}</b>
            {label && <small>{label}</small>}
          </span>
        ))}
      </p>
      <small class="peak">
        {peak === null
          ? t('No measurements')
          : t(history.stepSeconds > 1 ? 'highest minute {value}' : 'peak {value}', {
              value: chart.format(peak),
            })}
      </small>
      <div ref={element} class={isLarge ? 'plot large' : 'plot'} aria-hidden="true" />
      <small class="time-axis">
        <Time ms={timesMs[0]} as="age" />
        {pointed === undefined ? t('now') : <Time ms={timesMs[pointed]} />}
      </small>
    </>
  );
}

/** The same series as a table, newest first. A row has the highest values of its interval. */
export function ChartTable({ chart, history }: ChartProps) {
  const { length } = history.timesMs;
  const step = Math.max(1, Math.ceil(length / limits.chartRows));
  const ends = Array.from({ length: Math.ceil(length / step) }, (_, row) => length - row * step);
  const columns = Object.entries(chart.series).map(
    ([name, label]): Column<number> => ({
      title: label || t('Value'),
      kind: 'number',
      cell: (end) =>
        chart.format(highest(history.series[name]?.slice(Math.max(0, end - step), end) ?? [])),
    }),
  );
  columns.unshift({ title: t('Time'), cell: (end) => <Time ms={history.timesMs[end - 1]} /> });
  return (
    <>
      <small class="peak">
        {t(history.stepSeconds > 1 ? 'highest minute per {span}' : 'peak per {span}', {
          span: formatSpan(step * history.stepSeconds * 1000),
        })}
      </small>
      <Scroller label={t(chart.title)}>
        <Table label={t(chart.title)} columns={columns} rows={ends} keyOf={(end) => length - end} />
      </Scroller>
    </>
  );
}

function highest(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : Math.max(...known);
}
