import type { Change, ChangesPage, Folded } from '@meerkat/api';
import { usersText } from '@meerkat/api/text';
import { useContext } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { type Parameters, withQuery } from '../base/route.ts';
import { Visit } from '../data/access.ts';
import { useQuery } from '../data/use-query.ts';
import { formatBytes, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Disclosure } from '../widgets/buttons.tsx';
import { Pager } from '../widgets/fields.tsx';
import { Empty, NoMatch } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Badge, Notice } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { UndoButton } from '../widgets/undo-button.tsx';
import { PathLink, SessionLink, Time } from '../widgets/values.tsx';
import { ChangeDifference } from './change-difference.tsx';

/** The name and the look of each type of change. */
export const operations = {
  create: { text: 'create', tone: 'ok', icon: 'add' },
  set: { text: 'set', tone: 'info', icon: 'edit' },
  delete: { text: 'delete', tone: 'critical', icon: 'remove' },
  setAcl: { text: 'set ACL', tone: 'warning', icon: 'locks' },
} as const;

/** A page of the changes that match `filter`. It is read again when `version` changes. */
export function ChangeList({ filter, version }: { filter: Parameters; version: unknown }) {
  const { page, open } = route.value.parameters;
  const url = withQuery('/changes', {
    ...filter,
    fold: !filter.exact,
    after: page,
    limit: limits.rowsPerPage,
  });
  const query = useQuery<ChangesPage>(url, undefined, version);
  const { visitor } = useContext(Visit);
  const content = ({ changes, next }: ChangesPage) => {
    if (changes.length > 0) {
      return (
        <Table
          label={t('Changes')}
          columns={columns(!filter.exact)}
          rows={changes}
          keyOf={idOf}
          detailOf={(change) =>
            idOf(change) === open && (
              <ChangeDifference change={change} action={undoButton(change)} />
            )
          }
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
          {visitor?.superuser === false && <HiddenRows />}
          <div class="card">{content(data)}</div>
          <Pager next={data.next} />
        </div>
      )}
    </Loaded>
  );
}

/** The server does not tell whether it has left something out, since that is a secret too. */
function HiddenRows() {
  return (
    <Notice tone="info">
      {t(
        'Changes of znodes that you may not read are hidden. So are those whose ACL this member no longer knows, as after its restart. A superuser sees all.',
      )}
    </Notice>
  );
}

function undoButton(row: Change) {
  return row.cause === 'request' && <UndoButton target={{ row }} />;
}

function columns(withPath: boolean): Column<Change>[] {
  const path: Column<Change> = { title: t('Path'), kind: 'wide', cell: subject };
  return [
    { title: t('Time'), cell: time },
    { title: t('Operation'), cell: operation },
    ...(withPath ? [path] : []),
    {
      title: t('Size'),
      kind: 'number',
      cell: ({ size, folded }) => formatBytes(folded ? null : size),
    },
    { title: t('User'), cell: ({ users }) => usersText(users, language.value) || unknown },
    { title: t('Address'), cell: ({ address }) => address ?? unknown },
    {
      title: t('Session'),
      cell: ({ cause, session }) =>
        cause === 'cleanup' ? t('the server') : <SessionLink id={session} />,
    },
    { title: t('Zxid'), cell: ({ zxid }) => <span class="id muted">{zxid}</span> },
  ];
}

function subject(change: Change) {
  const { folded, tag } = change;
  const hasVerbs = tag !== undefined && tag.kind !== 'delete';
  return (
    <div class="controls">
      <div>
        {folded?.effects.map((effect) => (
          <Effect key={effect.type} {...effect} hasVerb={hasVerbs} />
        )) ?? <Effect {...change} withRoot count={1} hasVerb={hasVerbs} />}
        {tag?.message && <q class="muted">{tag.message}</q>}
      </div>
      {folded && undoButton(change)}
    </div>
  );
}

function Effect(props: Folded['effects'][number] & { hasVerb: boolean }) {
  const { type, path, withRoot, hasVerb } = props;
  const count = props.count - Number(withRoot);
  return (
    <div>
      {hasVerb && <span class="muted">{t(operations[type].text)} </span>}
      <PathLink path={path} />{' '}
      {count > 0 && (
        <span class="muted">
          {withRoot
            ? t('and {count} below it', { count })
            : t('{count} {count|znode|znodes} below it', { count })}
        </span>
      )}
    </div>
  );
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

function operation({ type, cause, tag }: Change) {
  if (tag && tag.kind !== 'delete') return <Badge tone="info">{t(tag.kind)}</Badge>;
  const { text, ...look } = operations[type];
  return <Badge {...look}>{cause === 'sessionEnd' ? t('session ended') : t(text)}</Badge>;
}

function idOf({ zxid, index }: Change): string {
  return `${zxid}/${index}`;
}
