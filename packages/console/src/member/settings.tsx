import type { ClusterSettings } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { useQuery } from '../data/use-query.ts';
import { unknown } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Badge, Notice } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Prose } from '../widgets/values.tsx';

type Setting = ClusterSettings['settings'][number];

/** The settings of all members side by side. Those that should be equal and are not come first. */
export function Settings() {
  const query = useQuery<ClusterSettings>('/cluster/settings', limits.slowRefreshMs);
  return (
    <Section title={t('Settings')}>
      <Loaded query={query}>{(data) => <SettingsTable {...data} />}</Loaded>
    </Section>
  );
}

function SettingsTable({ members, settings }: ClusterSettings) {
  const columns = members.map(
    ({ name }, index): Column<Setting> => ({
      title: name,
      cell: ({ values }) => <code>{values[index] ?? unknown}</code>,
    }),
  );
  columns.unshift({
    title: t('Key'),
    kind: 'wide',
    cell: ({ key, differs }) => (
      <div class="controls">
        {key}
        {differs && (
          <Badge tone="warning" icon="warning">
            {t('differs')}
          </Badge>
        )}
      </div>
    ),
  });
  const rows = settings.toSorted((a, b) => Number(b.differs) - Number(a.differs));
  return (
    <div class="stack">
      {members
        .filter(({ answer }) => answer === 'refused')
        .map(({ name }) => (
          <Notice key={name} tone="info">
            <Prose
              text={t(
                '{name} does not list its settings. Add `conf` to `4lw.commands.whitelist` there.',
                { name },
              )}
            />
          </Notice>
        ))}
      <div class="card even">
        <Table label={t('Settings')} columns={columns} rows={rows} keyOf={({ key }) => key} />
      </div>
    </div>
  );
}
