import type { EndedSession, LockList, SessionDetail } from '@meerkat/api';
import {
  elapsedText,
  endpointText,
  explainSession,
  localWording,
  paragraph,
  sessionEndSentences,
  usersText,
} from '@meerkat/api/text';
import { useServerNow } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { linkWith, navigate } from '../base/navigation.ts';
import { linkTo, withQuery } from '../base/route.ts';
import { useShortcuts } from '../base/shortcuts.ts';
import { send } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { formatNumber, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { LocksTable } from '../locks/locks-table.tsx';
import { ConfirmedButton } from '../widgets/dialog.tsx';
import { Empty, Facts, ScreenHeading, Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { PathLink, Time } from '../widgets/values.tsx';
import { lastRequest, latency, SessionState } from './session-tables.tsx';
import { useWatches, Watches } from './watches.tsx';

/** One session: its client, ephemerals, locks and watches, or the cause of its end. */
export function SessionPage({ id }: { id: string }) {
  const url = `/sessions/${encodeURIComponent(id)}`;
  const query = useQuery<SessionDetail | EndedSession>(url, limits.listRefreshMs);
  const { data } = query;
  const back = linkWith({ session: undefined, open: undefined });
  useShortcuts({ Escape: () => navigate(back) });
  const actions = (
    <>
      <a class="button" href={back}>
        {t('All clients')}
      </a>
      <a class="button" href={linkTo('changes', { client: id })}>
        {t('Its changes')}
      </a>
      {data && data.state !== 'ended' && (
        <ConfirmedButton text={t('Close session')} onConfirm={() => send('DELETE', url)}>
          {t(
            'Session {id} ends at once and loses its locks and {count} {count|ephemeral|ephemerals}. Its client sees an expired session.',
            { id, count: data.ephemerals },
          )}
        </ConfirmedButton>
      )}
    </>
  );
  return (
    <>
      <ScreenHeading
        title={
          <span class="controls">
            {t('Session {id}', { id })} {data && <SessionState session={data} />}
          </span>
        }
        note={data && data.state !== 'ended' && explainSession(data, language.value)}
        actions={actions}
      />
      <Loaded query={query}>
        {(session) =>
          session.state === 'ended' ? <Ended session={session} /> : <Open session={session} />
        }
      </Loaded>
    </>
  );
}

function Ended({ session }: { session: EndedSession }) {
  return (
    <div class="screen">
      <div class="card">
        <SessionEnd session={session} />
        <Facts
          facts={{
            ...clientFacts(session),
            'Ended at': <Time ms={session.endedAtMs} />,
            Zxid: <span class="id">{session.zxid ?? unknown}</span>,
          }}
        />
      </div>
      <Ephemerals title={t('Deleted ephemerals')} {...session.deleted} />
    </div>
  );
}

function Open({ session }: { session: SessionDetail }) {
  const locks = useQuery<LockList>(
    withQuery('/locks', { session: session.id }),
    limits.listRefreshMs,
  ).data;
  const watches = useWatches({ session: session.id });
  return (
    <div class="screen">
      <div class="card">
        <Facts
          facts={{
            ...clientFacts(session),
            'Connected at': <Time ms={session.connectedAtMs} />,
            'Last request': lastRequest(session),
            'Requests/s': formatNumber(session.requestsPerSecond),
            Latency: latency(session),
          }}
        />
      </div>
      {locks && locks.locks.length > 0 && (
        <Section title={t('Locks')}>
          <div class="card">
            <LocksTable locks={locks.locks} nowMs={locks.nowMs} />
          </div>
          {locks.total > locks.locks.length && (
            <small>{t('and {count} more', { count: locks.total - locks.locks.length })}</small>
          )}
        </Section>
      )}
      <div class="columns">
        <Ephemerals title={t('Ephemerals')} {...session} />
        <Section title={t('Watches')}>
          <Watches query={watches} show="paths" />
        </Section>
      </div>
    </div>
  );
}

function Ephemerals(props: { title: string; ephemerals: number; paths: readonly string[] }) {
  const count = props.ephemerals - props.paths.length;
  return (
    <Section title={props.title}>
      <div class="card">
        {props.ephemerals === 0 && <Empty icon="clock" title={t('No ephemerals.')} />}
        <ul class="list">
          {props.paths.map((path) => (
            <li key={path}>
              <PathLink path={path} />
            </li>
          ))}
          {count > 0 && <li class="muted">{t('and {count} more', { count })}</li>}
        </ul>
      </div>
    </Section>
  );
}

function clientFacts(session: SessionDetail | EndedSession) {
  return {
    Address: endpointText(session) ?? unknown,
    User: usersText(session.users, language.value) || unknown,
    Member: session.memberId ?? unknown,
    Timeout: elapsedText(session.timeoutMs, language.value),
  };
}

/** Explains the end of a session. An expiry also has a timeline of the silence before it. */
function SessionEnd({ session }: { session: EndedSession }) {
  const [cause, ...evidence] = sessionEndSentences(
    session,
    localWording(language.value, useServerNow()),
  );

  return (
    <div class={`session-end ${session.endedBy === 'timeout' ? 'warning' : 'neutral'}`}>
      <h2>{cause}</h2>
      <p>{paragraph(evidence, language.value)}</p>
      {session.endedBy === 'timeout' && <Timeline {...session} />}
    </div>
  );
}

/** Without a measured silence, the timeout is its lower bound. */
function Timeline({ silentMs, timeoutMs, endedAtMs }: EndedSession) {
  const span = elapsedText(silentMs ?? timeoutMs, language.value);
  return (
    <ol class="timeline">
      <li>
        <strong>{silentMs === null ? t('Last heard before') : t('Last heard')}</strong>
        <Time ms={endedAtMs - (silentMs ?? timeoutMs)} />
      </li>
      <li class="silence">
        {silentMs === null
          ? t('silent for at least {span}', { span })
          : t('silent for {span}', { span })}
      </li>
      <li>
        <strong>{t('Expired')}</strong>
        <Time ms={endedAtMs} />
      </li>
    </ol>
  );
}
