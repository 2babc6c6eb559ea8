import type { Sample } from '../base/sample.ts';
import { helpOf, isCounter } from './metric-names.ts';
import type { RecentQuantiles } from './recent-quantiles.ts';

/**
 * Writes metrics in Prometheus's text format 0.0.4. The library prom-client cannot publish
 * summaries that another thread has counted.
 */
export function prometheusText(
  { numbers, summaries }: Pick<Sample, 'numbers' | 'summaries'>,
  quantiles: Pick<RecentQuantiles, 'of'>,
): string {
  // All lines of a metric have to be together, after its type.
  const families = new Map<string, string[]>();
  const linesOf = (name: string, type: string): string[] => {
    const lines = families.get(name) ?? [
      `# HELP ${name} ${helpOf(name)}`,
      `# TYPE ${name} ${type}`,
    ];
    families.set(name, lines);
    return lines;
  };
  for (const [series, value] of Object.entries(numbers)) {
    const [name] = split(series);
    linesOf(name, isCounter(name) ? 'counter' : 'gauge').push(`${series} ${value}`);
  }
  for (const [series, { count, sum }] of Object.entries(summaries)) {
    const [name, labels] = split(series);
    const opening = labels === '' ? '{' : `${labels.slice(0, -1)},`;
    linesOf(name, 'summary').push(
      ...quantiles
        .of(series)
        .map(([share, value]) => `${name}${opening}quantile="${share}"} ${value}`),
      `${name}_count${labels} ${count}`,
      `${name}_sum${labels} ${sum}`,
    );
  }
  return `${[...families.values()].flat().join('\n')}\n`;
}

/** Returns the name of a series with one label, whose value can be any text. */
export function labelled(name: string, label: string, value: string): string {
  return `${name}{${label}="${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"}`;
}

function split(series: string): [name: string, labels: string] {
  const at = series.indexOf('{');
  return at === -1 ? [series, ''] : [series.slice(0, at), series.slice(at)];
}
