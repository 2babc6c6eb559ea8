import type { EndedSession, Session, SessionsQuery } from '@meerkat/api';
import {
  elapsedText,
  endedByText,
  endpointText,
  sessionLimitText,
  sessionStateText,
  usersText,
} from '@meerkat/api/text';
import { linkWith, route, setParameters } from '../base/navigation.ts';
import {
  formatAge,
  formatBytes,
  formatLatency,
  formatNumber,
  unknown,
} from '../language/format.ts';
import { language, type PlainText, t } from '../language/translate.ts';
import { Badge } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Time } from '../widgets/values.tsx';

/** Open sessions. The server sorts them by the column in the route. */
export function OpenTable({ sessions }: { sessions: readonly Session[] }) {
  const columns: Column<Session>[] = [
    ...clientColumns(),
    {
      title: t('Last request'),
      cell: (one) =>
        one.state === 'disconnected' ? <SessionState session={one} /> : lastRequest(one),
    },
    sortable('Requests/s', 'requests', (one) => formatNumber(one.requestsPerSecond)),
    sortable('Bytes/s', 'bytes', (one) => formatBytes(one.bytesPerSecond)),
    sortable('Latency', 'latency', latency),
    sortable('Ephemerals', 'ephemerals', (one) => formatNumber(one.ephemerals)),
    sortable('Watches', 'watches', (one) => formatNumber(one.watches)),
  ];
  return <Table label={t('Sessions')} columns={columns} rows={sessions} keyOf={({ id }) => id} />;
}

/** Ended sessions, newest first. */
export function EndedTable({ sessions }: { sessions: readonly EndedSession[] }) {
  const columns: Column<EndedSession>[] = [
    ...clientColumns(),
    { title: t('Ended at'), cell: (one) => <Time ms={one.endedAtMs} /> },
    { title: t('Cause'), cell: (one) => <SessionState session={one} /> },
    {
      title: t('Last heard'),
      cell: ({ silentMs }) =>
        silentMs === null
          ? unknown
          : t('{span} before', { span: elapsedText(silentMs, language.value) }),
    },
    { title: t('Deleted'), cell: deleted },
  ];
  return <Table label={t('Sessions')} columns={columns} rows={sessions} keyOf={({ id }) => id} />;
}

/** The state of an open session, or the cause of its end. */
export function SessionState({ session }: { session: Session | EndedSession }) {
  const isEnded = session.state === 'ended';
  const tone = tones[isEnded ? session.endedBy : session.state];
  return (
    <Badge tone={tone} icon={tone}>
      {isEnded
        ? endedByText(session, language.value)
        : sessionStateText(session.state, language.value)}
    </Badge>
  );
}

const tones = {
  connected: 'ok',
  disconnected: 'warning',
  unknown: undefined,
  client: undefined,
  timeout: 'warning',
  operator: 'info',
} as const;

/** The operation and the age of a session's last request. */
export function lastRequest({ silentMs, lastOperation }: Session) {
  if (silentMs === null) return unknown;
  return (
    <>
      <span class="id muted">{lastOperation}</span> {formatAge(silentMs)}
    </>
  );
}

/** The latency of a session. That lacks the time in which a limit holds its requests back. */
export function latency({ latencyMs, limit }: Session) {
  return (
    <>
      {formatLatency(latencyMs)}
      {limit && (
        <div>
          <Badge tone={limit.waitMsPerSecond > 0 ? 'warning' : undefined}>
            {t('Limit: {effect}', { effect: sessionLimitText(limit, language.value) })}
          </Badge>
        </div>
      )}
    </>
  );
}

function deleted({ deleted: { ephemerals, lockNodes } }: EndedSession) {
  return (
    <>
      {t('{count} {count|ephemeral|ephemerals}', { count: ephemerals })}{' '}
      {lockNodes > 0 && (
        <Badge icon="locks">{t('{count} {count|lock|locks}', { count: lockNodes })}</Badge>
      )}
    </>
  );
}

function clientColumns(): Column<Session | EndedSession>[] {
  return [
    {
      title: t('Session'),
      kind: 'wide',
      cell: ({ id }) => (
        <a class="id" href={linkWith({ session: id })}>
          {id}
        </a>
      ),
    },
    { title: t('Address'), cell: (one) => endpointText(one) ?? unknown },
    { title: t('User'), cell: ({ users }) => usersText(users, language.value) || unknown },
    { title: t('Member'), cell: ({ memberId }) => memberId ?? unknown },
    { title: t('Timeout'), cell: ({ timeoutMs }) => elapsedText(timeoutMs, language.value) },
  ];
}

function sortable(
  title: PlainText,
  sort: SessionsQuery['sort'],
  cell: Column<Session>['cell'],
): Column<Session> {
  const isActive = route.value.parameters.sort === sort;
  const apply = () => setParameters({ sort: isActive ? undefined : sort, page: undefined });
  return { title: t(title), kind: 'number', cell, sort: { isActive, apply } };
}
