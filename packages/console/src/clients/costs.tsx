import type { Cost, CostList, CostsQuery } from '@meerkat/api';
import { causeText, hiddenPathsText, percentText, unmeasuredText } from '@meerkat/api/text';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { linkTo, withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { formatBytes, formatNumber } from '../language/format.ts';
import { language, type PlainText, t } from '../language/translate.ts';
import { Empty, Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { type Column, Table } from '../widgets/table.tsx';

/** The addresses, users and subtrees that cost the ensemble most. */
export function Costs() {
  const { sort } = route.value.parameters;
  const url = withQuery('/costs', { sort, limit: limits.costRows });
  return (
    <Loaded query={useQuery<CostList>(url, limits.listRefreshMs)}>
      {(list) => (
        <div class="stack">
          {list.address.length === 0 && <Empty icon="clients" title={t('No clients.')} />}
          {groups.map(
            ([group, title]) =>
              list[group].length > 0 && (
                <Section
                  key={group}
                  title={t(title)}
                  note={
                    group === 'subtree' &&
                    t('Without the bytes of short replies. A multi counts for its first path.')
                  }
                >
                  <div class="card">
                    <Table
                      label={t(title)}
                      columns={columnsOf(group, title)}
                      rows={list[group]}
                      keyOf={({ name }) => name}
                    />
                  </div>
                </Section>
              ),
          )}
          {list.hidesPaths && <small>{hiddenPathsText(language.value)}</small>}
          {list.unmeasured.length > 0 && (
            <small>{unmeasuredText(list.unmeasured, language.value)}</small>
          )}
        </div>
      )}
    </Loaded>
  );
}

const groups = [
  ['address', 'Address'],
  ['user', 'User'],
  ['subtree', 'Subtree'],
] as const;

function columnsOf(group: NonNullable<CostsQuery['by']>, title: PlainText): Column<Cost>[] {
  const linkOf = (name: string) =>
    group === 'subtree' ? linkTo('tree', { path: name }) : linkTo('clients', { [group]: name });
  const columns: Column<Cost>[] = [
    { title: t(title), kind: 'wide', cell: ({ name }) => <a href={linkOf(name)}>{name}</a> },
    sortable('Load', 'load', (cost) => percentText(cost.load)),
    { title: t('Mostly'), cell: (cost) => causeText(cost, language.value) },
    sortable('Requests/s', 'requests', (cost) => formatNumber(cost.requestsPerSecond)),
    sortable('Thread time', 'time', (cost) => percentText(cost.timeMsPerSecond / 1000)),
    sortable('Bytes/s', 'bytes', (cost) => formatBytes(cost.bytesPerSecond)),
  ];
  if (group === 'subtree') return columns;
  return [
    ...columns,
    sortable('Waits', 'waits', (cost) => percentText(cost.waitMsPerSecond / 1000)),
    sortable('Sessions', 'sessions', (cost) => formatNumber(cost.sessions)),
    sortable('New/s', 'new-sessions', (cost) => formatNumber(cost.newSessionsPerSecond)),
    sortable('Watches', 'watches', (cost) => formatNumber(cost.watches)),
    sortable('Ephemerals', 'ephemerals', (cost) => formatNumber(cost.ephemerals)),
  ];
}

function sortable(
  title: PlainText,
  sort: CostsQuery['sort'],
  cell: Column<Cost>['cell'],
): Column<Cost> {
  const isActive = (route.value.parameters.sort ?? 'load') === sort;
  return {
    title: t(title),
    kind: 'number',
    cell,
    sort: { isActive, apply: () => setParameters({ sort }) },
  };
}
