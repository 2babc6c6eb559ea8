import type { Watch, WatchList } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { withQuery } from '../base/route.ts';
import { type Query, useQuery } from '../data/use-query.ts';
import { type PlainText, t } from '../language/translate.ts';
import { Empty } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { PathLink, SessionLink } from '../widgets/values.tsx';

const kinds: Record<Watch['kind'], PlainText> = {
  data: 'Data',
  children: 'Children',
  persistent: 'Persistent',
  recursive: 'Recursive',
};

/** The watches of a session with their paths, or those of a znode with their clients. */
export function Watches({ query, show }: { query: Query<WatchList>; show: 'paths' | 'clients' }) {
  const columns: Column<Watch>[] = [
    { title: t('Path'), kind: 'wide', cell: ({ path }) => <PathLink path={path} /> },
    { title: t('Kind'), cell: ({ kind }) => t(kinds[kind]) },
  ];
  if (show === 'clients') {
    columns.unshift(
      { title: t('Session'), kind: 'wide', cell: ({ session }) => <SessionLink id={session} /> },
      { title: t('Address'), cell: ({ address }) => address },
    );
  }
  return (
    <Loaded query={query}>
      {({ watches, total }) => (
        <div class="stack">
          <div class="card">
            {total === 0 ? (
              <Empty icon="eye" title={t('No watches on this member.')} />
            ) : (
              <Table
                label={t('Watches')}
                columns={columns}
                rows={watches}
                keyOf={({ session, kind, path }) => `${session} ${kind} ${path}`}
              />
            )}
          </div>
          {total > watches.length && (
            <small>{t('and {count} more', { count: total - watches.length })}</small>
          )}
          <small>{t('Each member knows only the watches of its own clients.')}</small>
        </div>
      )}
    </Loaded>
  );
}

/** Reads the first watches of a session or a znode. */
export function useWatches(of: { session: string } | { path: string }): Query<WatchList> {
  return useQuery(
    withQuery('/watches', { ...of, limit: limits.rowsPerPage }),
    limits.listRefreshMs,
  );
}
