import type { SeriesName } from '@meerkat/api';
import { formatBytes, formatLatency, formatNumber, formatShare } from '../language/format.ts';
import type { PlainText } from '../language/translate.ts';

/** A chart: its title, the format of its values, and its series with their labels. */
export interface ChartDefinition {
  readonly title: PlainText;
  readonly format: (value: number | null | undefined) => string;
  /** The scale reaches at least this value, so that noise looks small. Default: 1. */
  readonly scaleMin?: number;
  readonly series: Readonly<Partial<Record<SeriesName, string>>>;
}

/** The charts of the overview. */
export const mainCharts: readonly ChartDefinition[] = [
  { title: 'Requests/s', format: formatNumber, scaleMin: 10, series: { requestsPerSecond: '' } },
  { title: 'Latency', format: formatLatency, series: { latencyP99Ms: 'p99', latencyP50Ms: 'p50' } },
  { title: 'Fsync', format: formatLatency, series: { fsyncP99Ms: 'p99', fsyncP50Ms: 'p50' } },
  { title: 'Outstanding', format: formatNumber, scaleMin: 10, series: { outstanding: '' } },
  { title: 'Connections', format: formatNumber, scaleMin: 10, series: { connections: '' } },
];

/** The charts of a member. */
export const allCharts: readonly ChartDefinition[] = [
  ...mainCharts,
  { title: 'Reads/s', format: formatNumber, series: { readsPerSecond: '' } },
  { title: 'Writes/s', format: formatNumber, series: { writesPerSecond: '' } },
  {
    title: 'Latency of writes',
    format: formatLatency,
    series: { writeLatencyP99Ms: 'p99', writeLatencyP50Ms: 'p50' },
  },
  { title: 'Main thread busy', format: formatShare, series: { busyRatio: '' } },
  { title: 'Stalls', format: formatLatency, series: { stallMs: '' } },
  { title: 'Sessions', format: formatNumber, series: { sessions: '' } },
  { title: 'Watches', format: formatNumber, series: { watches: '' } },
  { title: 'Znodes', format: formatNumber, series: { znodes: '' } },
  { title: 'Data', format: formatBytes, series: { dataBytes: '' } },
  { title: 'Memory', format: formatBytes, series: { memoryBytes: '' } },
];
