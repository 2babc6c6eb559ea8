import { code, codeBlock, page, paragraph, readSource, table } from './markdown.ts';

const source = 'deploy/monitoring/alerts.yaml';

const introduction = `[alerts.yaml](../../${source}) has these rules for Prometheus. Each section
says what the alert means and what to do, and ends with its condition on the
[metrics](metrics.md). [Collect metrics](../guides/monitoring.md#collect-metrics) shows the set-up.`;

/** The page of the alerts, with their runbooks. */
export function renderAlertsPage(): string {
  const [, ...rules] = readSource(source).split('- alert: ');
  const alerts = rules.map((rule) => ({ name: rule.slice(0, rule.indexOf('\n')), rule }));
  const index = alerts.map(({ name, rule }) => [
    `[${name}](#${name.toLowerCase()})`,
    /severity: (\w+)/.exec(fieldOf(rule, 'labels'))?.[1] ?? '',
    /^ +for:/m.test(rule) ? fieldOf(rule, 'for') : '0m',
  ]);
  return page('Alerts', source, [
    paragraph(introduction),
    table(['Alert', 'Severity', 'Fires after'], index),
    ...alerts.flatMap(({ name, rule }) => [
      `## ${name}`,
      prose(fieldOf(rule, 'summary')),
      prose(fieldOf(rule, 'runbook')),
      codeBlock(fieldOf(rule, 'expr')),
    ]),
  ]);
}

/** Reads a value that stands beside its key, or in a block below it. */
function fieldOf(rule: string, key: string): string {
  const field = new RegExp(`^( +)${key}: (?:(?:\\||>-)\\n((?:\\1 .*\\n)+)|"(.*)"$|(.*))`, 'm');
  const [, , block, quoted, plain] = field.exec(rule) ?? [];
  const value = block?.replaceAll(/^ +/gm, '') ?? quoted ?? plain;
  if (value !== undefined) return value;
  throw new Error(`Cannot describe ${rule.split('\n')[0]}: it has no ${key}; add one to ${source}`);
}

/** Shows labels and placeholders as code, and turns the paths of pages into links. */
function prose(text: string): string {
  return paragraph(
    text
      .replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, '<$1>')
      .replaceAll(/<\w+>/g, code('$&'))
      .replaceAll(/docs\/([\w/-]+\.md(?:#[\w-]+)?)/g, '[$1](../$1)'),
  );
}
