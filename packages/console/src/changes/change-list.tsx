import type { Change, ChangesPage } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { type Parameters, withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { formatBytes, unknown } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Disclosure } from '../widgets/buttons.tsx';
import { Pager } from '../widgets/fields.tsx';
import { Empty, NoMatch } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Badge } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { PathLink, SessionLink, Time } from '../widgets/values.tsx';
import { ChangeDifference } from './change-difference.tsx';

const operations = {
  create: { text: 'create', tone: 'ok', icon: 'add' },
  set: { text: 'set', tone: 'info', icon: 'edit' },
  delete: { text: 'delete', tone: 'critical', icon: 'remove' },
  setAcl: { text: 'set ACL', tone: 'warning', icon: 'locks' },
} as const;

/** A page of the changes that match `filter`. It is read again when `version` changes. */
export function ChangeList({ filter, version }: { filter: Parameters; version: unknown }) {
  const { page, open } = route.value.parameters;
  const url = withQuery('/changes', { ...filter, after: page, limit: limits.rowsPerPage });
  const query = useQuery<ChangesPage>(url, undefined, version);
  const content = ({ changes, next }: ChangesPage) => {
    if (changes.length > 0) {
      return (
        <Table
          label={t('Changes')}
          columns={columns(!filter.exact)}
          rows={changes}
          keyOf={idOf}
          detailOf={(change) => idOf(change) === open && <ChangeDifference id={open} />}
        />
      );
    }
    const isFiltered = !filter.exact && Object.values(filter).some(Boolean);
    if (isFiltered || next !== null) return <NoMatch hasMore={next !== null} />;
    return (
      <Empty icon="changes" title={t('No changes.')}>
        {t('A change is listed as long as this member keeps its log file.')}
      </Empty>
    );
  };
  return (
    <Loaded query={query}>
      {(data) => (
        <div class="stack">
          <div class="card">{content(data)}</div>
          <Pager next={data.next} />
        </div>
      )}
    </Loaded>
  );
}

function columns(withPath: boolean): Column<Change>[] {
  const path: Column<Change> = {
    title: t('Path'),
    kind: 'wide',
    cell: (one) => <PathLink path={one.path} />,
  };
  return [
    { title: t('Time'), cell: time },
    { title: t('Operation'), cell: operation },
    ...(withPath ? [path] : []),
    { title: t('Size'), kind: 'number', cell: ({ size }) => formatBytes(size) },
    { title: t('User'), cell: ({ users }) => users.join(', ') || unknown },
    { title: t('Address'), cell: ({ address }) => address ?? unknown },
    {
      title: t('Session'),
      cell: ({ cause, session }) =>
        cause === 'cleanup' ? t('the server') : <SessionLink id={session} />,
    },
    { title: t('Zxid'), cell: ({ zxid }) => <span class="id muted">{zxid}</span> },
  ];
}

function time(change: Change) {
  const id = idOf(change);
  return (
    <Disclosure
      isOpen={id === route.value.parameters.open}
      onChange={(isOpen) => setParameters({ open: isOpen && id })}
    >
      <Time ms={change.time} />
    </Disclosure>
  );
}

function operation({ type, cause }: Change) {
  const { text, ...look } = operations[type];
  return <Badge {...look}>{cause === 'sessionEnd' ? t('session ended') : t(text)}</Badge>;
}

function idOf({ zxid, index }: Change): string {
  return `${zxid}/${index}`;
}
