import type { Lock } from '@meerkat/api';
import {
  holdersText,
  localWording,
  lockKindText,
  lockWarnings,
  sinceText,
  waitingText,
} from '@meerkat/api/text';
import { route, setParameters } from '../base/navigation.ts';
import { formatUtc, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Disclosure } from '../widgets/buttons.tsx';
import { Badge, Status } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Queue } from './queue.tsx';

/** A table of locks. One shows its queue: the one in the route, or else the first with waiters. */
export function LocksTable({ locks, nowMs }: { locks: readonly Lock[]; nowMs: number }) {
  const { open = locks.find(({ waiterCount }) => waiterCount > 0)?.path } = route.value.parameters;
  const wording = localWording(language.value, nowMs);
  const columns: Column<Lock>[] = [
    {
      title: t('Path'),
      kind: 'wide',
      cell: ({ path }) => (
        <Disclosure
          isOpen={path === open}
          onChange={(isOpen) => setParameters({ open: isOpen ? path : 'none' })}
        >
          <span class="path">{path}</span>
        </Disclosure>
      ),
    },
    {
      title: t('Kind'),
      cell: (lock) => <span class="muted">{lockKindText(lock, language.value)}</span>,
    },
    { title: t('Holder'), cell: holders },
    {
      title: t('Held since'),
      cell: ({ holders: [first] }) =>
        first ? (
          <span title={formatUtc(first.sinceMs)}>{sinceText(first, nowMs, wording)}</span>
        ) : (
          unknown
        ),
    },
    {
      title: t('Waiting'),
      cell: (lock) =>
        lock.waiterCount === 0 ? (
          <span class="muted">0</span>
        ) : (
          // Waiting is the normal state of the candidates in an election.
          <Badge tone={lock.kind === 'election' ? undefined : 'warning'} icon="clock">
            {waitingText(lock, nowMs, language.value)}
          </Badge>
        ),
    },
  ];
  return (
    <Table
      label={t('Locks')}
      columns={columns}
      rows={locks}
      keyOf={({ path, kind }) => `${kind} ${path}`}
      detailOf={(lock) => lock.path === open && <Queue lock={lock} nowMs={nowMs} />}
    />
  );
}

function holders(lock: Lock) {
  const text = holdersText(lock, language.value);
  return lockWarnings(lock, language.value).length > 0 ? (
    <Status tone="warning">{text}</Status>
  ) : (
    text
  );
}
