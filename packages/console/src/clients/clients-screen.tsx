import type { EndedSessionList, SessionList } from '@meerkat/api';
import { sessionsSummary } from '@meerkat/api/text';
import { limits } from '../base/limits.ts';
import { linkWith, route } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import { withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { language, t } from '../language/translate.ts';
import { Filter, Pager } from '../widgets/fields.tsx';
import { Empty, NoMatch, ScreenHeading, Tabs } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { UnlistedMembers } from '../widgets/unlisted-members.tsx';
import { SessionPage } from './session-page.tsx';
import { EndedTable, OpenTable } from './session-tables.tsx';

/** The open or the ended sessions, or one of them. */
export function ClientsScreen() {
  const { session } = route.value.parameters;
  return session ? <SessionPage key={session} id={session} /> : <Sessions />;
}

function Sessions() {
  const { ended, address, user, path, sort, page } = route.value.parameters;
  const filter = { address, user, path: path && normalisePath(path) };
  const url = withQuery('/sessions', {
    ...filter,
    ended,
    sort,
    after: page,
    limit: limits.rowsPerPage,
  });
  const query = useQuery<SessionList | EndedSessionList>(url, limits.listRefreshMs);
  const tabs = [false, true].map((isEnded) => ({
    text: isEnded ? t('Ended') : t('Open'),
    link: linkWith({ ended: isEnded, page: undefined }),
    isCurrent: isEnded === Boolean(ended),
  }));
  const filters = (
    <>
      <Filter label={t('Address')} parameter="address" />
      <Filter label={t('User')} parameter="user" />
      <Filter label={t('Path')} parameter="path" />
    </>
  );
  const { data } = query;
  return (
    <>
      <ScreenHeading
        title={t('Clients')}
        note={data && sessionsSummary(data.total, !areOpen(data), language.value)}
        actions={filters}
      />
      <Loaded query={query}>
        {(list) => (
          <div class="stack">
            <div class="card">
              <Tabs label={t('Sessions')} tabs={tabs} />
              {list.total === 0 && (address || user || path) ? <NoMatch /> : <List list={list} />}
            </div>
            {list.sessions.some((each) => each.state === 'connected' && each.watches === null) && (
              <small>
                {t('Members that run ZooKeeper or an older Meerkat do not tell users and watches.')}
              </small>
            )}
            <Pager next={list.next} />
            {areOpen(list) && <UnlistedMembers members={list.unlistedMembers} />}
          </div>
        )}
      </Loaded>
    </>
  );
}

function List({ list }: { list: SessionList | EndedSessionList }) {
  if (list.total > 0)
    return areOpen(list) ? (
      <OpenTable sessions={list.sessions} />
    ) : (
      <EndedTable sessions={list.sessions} />
    );
  return (
    <Empty icon="clients" title={sessionsSummary(0, !areOpen(list), language.value)}>
      {areOpen(list)
        ? t('A session appears here when a client connects.')
        : t('Sessions that end while this member runs appear here, with the cause.')}
    </Empty>
  );
}

function areOpen(list: SessionList | EndedSessionList): list is SessionList {
  return 'unlistedMembers' in list;
}
