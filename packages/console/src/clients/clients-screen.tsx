import type { EndedSessionList, SessionList } from '@meerkat/api';
import { sessionsSummary } from '@meerkat/api/text';
import { addressFilter, userFilter } from '../base/client-names.ts';
import { limits } from '../base/limits.ts';
import { linkWith, route } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import { linkTo, withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { language, t } from '../language/translate.ts';
import { Filter, Pager } from '../widgets/fields.tsx';
import { Empty, EmptyPage, NoMatch, ScreenHeading, Tabs } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { UnlistedMembers } from '../widgets/unlisted-members.tsx';
import { Costs } from './costs.tsx';
import { AddRule, Rules } from './rules.tsx';
import { SessionPage } from './session-page.tsx';
import { EndedTable, OpenTable } from './session-tables.tsx';

/** The open or the ended sessions, one of them, the costs of the clients, or the rules. */
export function ClientsScreen() {
  const { session, tab } = route.value.parameters;
  if (session) return <SessionPage key={session} id={session} />;
  if (tab !== 'costs' && tab !== 'rules') return <Sessions />;
  const note =
    tab === 'costs'
      ? t('Over all members and the last seconds, with sessions that have ended.')
      : t('No rule applies to a superuser.');
  return (
    <>
      <ScreenHeading title={t('Clients')} note={note} actions={<AddRule />} />
      <div class="stack">
        <div class="card">
          <ClientTabs />
        </div>
        {tab === 'costs' ? <Costs /> : <Rules />}
      </div>
    </>
  );
}

function ClientTabs() {
  const { ended, tab, sort } = route.value.parameters;
  const sessions = [false, true].map((isEnded) => ({
    text: isEnded ? t('Ended') : t('Open'),
    link: linkWith({
      ended: isEnded,
      page: undefined,
      tab: undefined,
      sort: tab ? undefined : sort,
    }),
    isCurrent: !tab && isEnded === Boolean(ended),
  }));
  const others = (['costs', 'rules'] as const).map((name) => ({
    text: name === 'costs' ? t('Costs') : t('Rules'),
    link: linkTo('clients', { tab: name }),
    isCurrent: tab === name,
  }));
  return <Tabs label={t('Sessions')} tabs={[...sessions, ...others]} />;
}

function Sessions() {
  const { ended, address, user, path, sort, page } = route.value.parameters;
  const filter = {
    ...addressFilter(address),
    ...userFilter(user),
    path: path && normalisePath(path),
  };
  const url = withQuery('/sessions', {
    ...filter,
    ended,
    sort,
    after: page,
    limit: limits.rowsPerPage,
  });
  const query = useQuery<SessionList | EndedSessionList>(url, limits.listRefreshMs);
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
              <ClientTabs />
              {list.total === 0 && (address || user || path) ? <NoMatch /> : <List list={list} />}
            </div>
            {list.sessions.some((each) => each.state === 'connected' && each.watches === null) && (
              <small>{t('Members that run ZooKeeper do not tell users and watches.')}</small>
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
  if (list.total > 0 && list.sessions.length === 0) return <EmptyPage />;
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
