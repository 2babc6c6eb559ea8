import {
  isCounter,
  metricDescriptions,
} from '../../../packages/server/src/admin/metrics/metric-names.ts';
import { readRecord } from '../../../tests/process/promises/surface/record.ts';
import { code, page, paragraph, table } from './markdown.ts';

const introduction = `Each member [serves these metrics](../guides/monitoring.md#collect-metrics) at
\`/metrics\`. A metric is absent while the member lacks its role or feature, such as a backup. A
summary has the label \`quantile\`, and further series that end in \`_count\` and \`_sum\`.`;

const ofZooKeeper = `These metrics have the names, types and units that they have in ZooKeeper.
[Differences](differences.md#not-implemented) says which ones Meerkat leaves out.`;

const ofMntr = `The [four-letter word](four-letter-words.md) \`mntr\` has these keys. \`N\` stands
for the id of a member.`;

/** The page of the metrics that the record of the promises has, or that have a description. */
export function renderMetricsPage(): string {
  const facts = [...readRecord()].map((fact) => fact.split(' '));
  const series = facts.filter(([kind]) => kind === 'prometheus');
  const types = new Map(
    series.filter((fact) => fact.length === 3).map(([, name = '', type = '']) => [name, type]),
  );
  const rowOf = (name: string): string[] => [
    code(name),
    types.get(name) ?? (isCounter(name) ? 'counter' : 'gauge'),
    code(...series.flatMap(([, metric, , label = []]) => (metric === name ? label : []))),
  ];
  const described = Object.entries(metricDescriptions).sort(([a], [b]) => (a < b ? -1 : 1));
  const others = [...types.keys()].filter((name) => !(name in metricDescriptions));
  return page('Metrics', 'metric-names.ts in packages/server and the record of the promises', [
    paragraph(introduction),
    '## Metrics of Meerkat',
    table(
      ['Metric', 'Type', 'Labels', 'Meaning'],
      described.map(([name, meaning]) => [...rowOf(name), meaning]),
    ),
    '## Metrics of ZooKeeper',
    paragraph(ofZooKeeper),
    table(['Metric', 'Type', 'Labels'], others.map(rowOf)),
    '## Keys of mntr',
    paragraph(ofMntr),
    paragraph(code(...facts.flatMap(([kind, key = []]) => (kind === 'mntr' ? key : [])))),
  ]);
}
