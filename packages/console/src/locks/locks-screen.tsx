import type { Lock, LockList } from '@meerkat/api';
import { hiddenPathsText, locksSummary } from '@meerkat/api/text';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import { withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { language, type PlainText, t } from '../language/translate.ts';
import { Switch } from '../widgets/buttons.tsx';
import { Filter, Pager } from '../widgets/fields.tsx';
import { Empty, EmptyPage, NoMatch, ScreenHeading } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { UnlistedMembers } from '../widgets/unlisted-members.tsx';
import { LocksTable } from './locks-table.tsx';

const kinds: Record<Lock['kind'] | '', PlainText> = {
  '': 'All kinds',
  mutex: 'Mutexes',
  'read-write': 'Read-write locks',
  semaphore: 'Semaphores',
  election: 'Elections',
};

/** The locks with their holders and queues. Those with waiters come first. */
export function LocksScreen() {
  const { path, kind = '', waiting, long, page } = route.value.parameters;
  const url = withQuery('/locks', {
    path: path && normalisePath(path),
    kind,
    waiting,
    heldMs: long && 60_000,
    after: page,
  });
  const query = useQuery<LockList>(url, limits.listRefreshMs);
  const filters = (
    <>
      <Switch
        label={t('With waiters')}
        isOn={Boolean(waiting)}
        onChange={(isOn) => setParameters({ waiting: isOn, page: undefined })}
      />
      <Switch
        label={t('Held over 1 min')}
        isOn={Boolean(long)}
        onChange={(isOn) => setParameters({ long: isOn, page: undefined })}
      />
      <select
        aria-label={t('Kind')}
        value={kind}
        onChange={(event) => setParameters({ kind: event.currentTarget.value, page: undefined })}
      >
        {Object.entries(kinds).map(([value, text]) => (
          <option key={value} value={value}>
            {t(text)}
          </option>
        ))}
      </select>
      <Filter label={t('Subtree')} parameter="path" />
    </>
  );
  const content = ({ locks, total, nowMs }: LockList) => {
    if (locks.length > 0) return <LocksTable locks={locks} nowMs={nowMs} />;
    if (page && total > 0) return <EmptyPage />;
    if (total > 0 || path || kind || waiting || long) return <NoMatch />;
    return (
      <Empty icon="locks" title={t('No locks.')}>
        {t('A lock appears here when a client takes one with Curator, kazoo or Meerkat.')}
      </Empty>
    );
  };
  return (
    <>
      <ScreenHeading
        title={t('Locks')}
        note={query.data?.total ? locksSummary(query.data, language.value) : ''}
        actions={filters}
      />
      <Loaded query={query}>
        {(list) => (
          <div class="stack">
            <div class="card">{content(list)}</div>
            <Pager next={list.next} />
            <UnlistedMembers members={list.unlistedMembers} />
            {list.hidesPaths && <small>{hiddenPathsText(language.value)}</small>}
          </div>
        )}
      </Loaded>
    </>
  );
}
