import type { Change, ChangesPage, Folded } from '@meerkat/api';
import { usersText } from '@meerkat/api/text';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { type Parameters, withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { formatBytes, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Disclosure } from '../widgets/buttons.tsx';
import { Pager } from '../widgets/fields.tsx';
import { Empty, NoMatch } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Badge } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { PathLink, SessionLink, Time } from '../widgets/values.tsx';
import { ChangeDifference } from './change-difference.tsx';
import { UndoButton, UndoDialog } from './undo-dialog.tsx';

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
  // The dialog outlives its row, which newer changes can push off the page.
  const [undone, setUndone] = useState<Change>();
  const undoButton = (change: Change) =>
    change.cause === 'request' && <UndoButton onClick={() => setUndone(change)} />;
  const content = ({ changes, next }: ChangesPage) => {
    if (changes.length > 0) {
      return (
        <Table
          label={t('Changes')}
          columns={columns(!filter.exact, undoButton)}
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
    <>
      <Loaded query={query}>
        {(data) => (
          <div class="stack">
            <div class="card">{content(data)}</div>
            <Pager next={data.next} />
          </div>
        )}
      </Loaded>
      {undone && <UndoDialog change={undone} onClose={() => setUndone(undefined)} />}
    </>
  );
}

function columns(
  withPath: boolean,
  undoButton: (change: Change) => ComponentChildren,
): Column<Change>[] {
  const path: Column<Change> = {
    title: t('Path'),
    kind: 'wide',
    cell: (one) =>
      one.folded ? (
        <div class="controls">
          <FoldedPath {...one.folded} />
          {undoButton(one)}
        </div>
      ) : (
        <PathLink path={one.path} />
      ),
  };
  return [
    { title: t('Time'), cell: time },
    { title: t('Operation'), cell: operation },
    ...(withPath ? [path] : []),
    { title: t('Size'), kind: 'number', cell: ({ size }) => formatBytes(size) },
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

function FoldedPath({ path, descendants: count, withRoot }: Folded) {
  return (
    <span>
      <PathLink path={path} />{' '}
      <span class="muted">
        {withRoot
          ? t('and {count} below it', { count })
          : t('{count} {count|znode|znodes} below it', { count })}
      </span>
    </span>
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

function operation({ type, cause }: Change) {
  const { text, ...look } = operations[type];
  return <Badge {...look}>{cause === 'sessionEnd' ? t('session ended') : t(text)}</Badge>;
}

function idOf({ zxid, index }: Change): string {
  return `${zxid}/${index}`;
}
