import { Meter } from '@meerkat/console/shared';
import type { Moment } from '../../recording/recording.ts';
import type { SessionState } from '../../recording/states.ts';
import { formatDuration, formatList, shortPath } from '../base/format.ts';
import { t } from '../base/language.ts';
import { Pane } from './pane.tsx';
import type { ViewProps } from './view-props.ts';

/** The sessions, each with the time until it expires and with its ephemeral znodes. */
export function SessionsView({ moment, member }: ViewProps) {
  if (moment.sessions.length === 0)
    return <p class="pane-note">{t('No client has a session.', '当前没有会话。')}</p>;
  const znodes = [...(moment.trees.get(member.id)?.values() ?? [])];
  return (
    <Pane label={t('Sessions', '会话')}>
      <ul class="session-rows">
        {moment.sessions.map((session) => {
          const owned = znodes.filter(({ ephemeralOwner }) => ephemeralOwner === session.id);
          return (
            <li key={session.id}>
              <span>
                <strong>{session.client}</strong> <code class="muted">{session.id}</code>
              </span>
              <TimeLeft session={session} moment={moment} />
              {owned.length > 0 && (
                <small>
                  {t('Ephemeral znodes: ', '临时节点：')}
                  <code>{formatList(owned.map(({ path }) => shortPath(path)))}</code>
                </small>
              )}
            </li>
          );
        })}
      </ul>
    </Pane>
  );
}

function TimeLeft({ session, moment }: { session: SessionState; moment: Moment }) {
  const { expiresMs, timeoutMs } = session;
  if (expiresMs === null)
    return <small>{t('Cannot expire without a leader.', '没有 Leader 时不会过期。')}</small>;
  // The leader rounds the time of expiry up to a tick.
  const leftMs = Math.max(0, Math.min(expiresMs - moment.timeMs, timeoutMs));
  const [left, timeout] = [(leftMs / 1000).toFixed(1), formatDuration(timeoutMs)];
  return (
    <>
      <span class="muted">{t(`${left} of ${timeout} left`, `剩余 ${left} / ${timeout}`)}</span>
      <Meter share={leftMs / timeoutMs} tone={leftMs < timeoutMs / 2 ? 'warning' : 'ok'} />
    </>
  );
}
