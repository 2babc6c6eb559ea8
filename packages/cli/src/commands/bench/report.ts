import { counted, countText } from '@meerkat/api/text';
import type { LoadProgress, LoadResult } from './load.ts';

/** Formats a result as text. */
export function formatResult(result: LoadResult): string {
  const { latencyUs, watchEvents } = result;
  const upTo = watchEvents === undefined || result.mix === 'watchers' ? '' : 'up to ';
  const lines = [
    `${result.mix}: ${counted(result.connections, 'connection')} to ${result.servers.join(', ')}, ` +
      `${result.depth} in flight on each, ${upTo}${result.payloadBytes} bytes per value, ` +
      `${counted(result.keys, 'key')}`,
    '',
    `  ${countText(result.operationsPerSecond)} operations/s ` +
      `(${countText(result.operations)} in ${(result.measuredMs / 1000).toFixed(1)} s)`,
    ...(watchEvents === undefined ? [] : [`  ${counted(watchEvents, 'watch event')}`]),
    '',
    '  latency',
    ...Object.entries(latencyUs.percentiles).map(([percent, us]) => latency(`p${percent}`, us)),
    latency('max', latencyUs.max),
    latency('mean', latencyUs.mean),
    '',
    `  ${errors(result)}`,
  ];
  if (result.connectionsLost > 0) {
    lines.push(
      `  ${counted(result.connectionsLost, 'connection')} lost, with ` +
        `${counted(result.requestsLost, 'request')} in flight. Last: ${result.lastLoss}`,
    );
  }
  return `${lines.join('\n')}\n`;
}

/** Formats the progress of a run as one line. */
export function formatProgress(progress: LoadProgress): string {
  const { phase, elapsedMs, operationsPerSecond, errorCount, connectionsLost } = progress;
  const start = `${(elapsedMs / 1000).toFixed(0).padStart(4)} s  ${phase}`;
  if (phase !== 'warming up' && phase !== 'measuring') return start;
  const lost = connectionsLost > 0 ? `, ${connectionsLost} connections lost` : '';
  return `${start}: ${countText(operationsPerSecond)} operations/s, ${errorCount} errors${lost}`;
}

function errors({ errorCount, errors }: LoadResult): string {
  if (errorCount === 0) return 'no errors';
  const kinds = Object.entries(errors).map(([name, times]) => `${name} ${countText(times)}`);
  return `${counted(errorCount, 'error')}: ${kinds.join(', ')}`;
}

function latency(label: string, us: number): string {
  const text = us < 10_000 ? `${countText(us)} µs` : `${(us / 1000).toFixed(1)} ms`;
  return `    ${label.padEnd(7)}${text.padStart(10)}`;
}
