import uPlot from 'uplot';
import { formatClock } from '../language/format.ts';
import type { ChartDefinition } from './definitions.ts';

/** Lines on a canvas. The scale begins at zero, and missing values are gaps. */
export interface Plot {
  show(timesMs: number[], lines: (number | null)[][]): void;
  close(): void;
}

/**
 * Creates a plot that fills `element`, in the colours of the current theme. All plots share one
 * cursor, and `onPoint` receives the index of the values under it.
 */
export function createPlot(
  element: HTMLElement,
  chart: ChartDefinition,
  hasAxes: boolean,
  onPoint: (index: number | undefined) => void,
): Plot {
  const style = getComputedStyle(element);
  const size = () => ({ width: element.clientWidth, height: element.clientHeight });
  const series = Object.keys(chart.series).map((_, index) =>
    line(style.getPropertyValue(`--series-${index + 1}`).trim()),
  );
  const axis = (format: (value: number) => string, space: number): uPlot.Axis => ({
    show: hasAxes,
    space,
    font: `12px ${style.fontFamily}`,
    stroke: style.getPropertyValue('--muted'),
    grid: { stroke: style.getPropertyValue('--border'), width: 1 },
    ticks: { show: false },
    values: (_plot, ticks) => ticks.map(format),
  });
  const options: uPlot.Options = {
    ...size(),
    padding: hasAxes ? [10, 26, 0, 0] : [3, 1, 1, 1],
    ms: 1,
    pxAlign: false,
    legend: { show: false },
    axes: [
      { ...axis(formatClock, 80), size: 28 },
      { ...axis(chart.format, 50), size: 64 },
    ],
    scales: {
      x: { time: hasAxes },
      y: { range: (_plot, _min, max) => [0, Math.max(max ?? 0, chart.scaleMin ?? 1) * 1.05] },
    },
    cursor: { y: false, drag: { x: false }, sync: { key: 'history' }, points: { size: 6 } },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
    series: [{}, ...series],
  };
  const plot = new uPlot(options, [], element);
  const observer = new ResizeObserver(() => plot.setSize(size()));
  observer.observe(element);
  return {
    show: (timesMs, lines) => plot.setData([timesMs, ...lines]),
    close() {
      observer.disconnect();
      plot.destroy();
    },
  };
}

function line(colour: string): uPlot.Series {
  return {
    stroke: colour,
    width: 1.5,
    points: { show: false, size: 3, fill: colour, filter: isolatedPoints },
    fill: ({ ctx }) => {
      const gradient = ctx.createLinearGradient(0, 0, 0, ctx.canvas.height);
      gradient.addColorStop(0, `${colour}38`);
      gradient.addColorStop(1, `${colour}05`);
      return gradient;
    },
  };
}

/** A value between two gaps has no line, so it is drawn as a point. */
function isolatedPoints(plot: uPlot, series: number): number[] {
  const known = Array.from(plot.data[series] ?? [], (value) => value !== null);
  return known.flatMap((isKnown, at) => (isKnown && !known[at - 1] && !known[at + 1] ? [at] : []));
}
