import type { Moment } from '../../recording/recording.ts';
import type { ClientState } from '../../recording/states.ts';
import { t } from '../base/language.ts';
import { connectionText } from '../base/state-texts.ts';

/** The content of a client's card: its session, its connection, and the report of its program. */
export function ClientCard(props: { client: ClientState; moment: Moment; report: string }) {
  const { client, moment } = props;
  const session = moment.sessions.find(({ id }) => id === client.sessionId);
  const leftMs = (session?.expiresMs ?? Number.POSITIVE_INFINITY) - moment.timeMs;
  const share = session === undefined ? 0 : Math.max(0, Math.min(1, leftMs / session.timeoutMs));
  const sessionText = session ? t('Session alive', '会话有效') : t('No session', '没有会话');
  const watched = client.watches[0]?.path;
  const note = props.report || (watched ? t(`Watches ${watched}`, `监听 ${watched}`) : sessionText);
  return (
    <>
      <span class="node-line">
        <strong>{client.name}</strong>
        <span
          class={`ring ${share < 0.4 ? 'critical' : 'violet'}`}
          role="img"
          aria-label={sessionText}
          style={{ '--left': `${Math.round(share * 100)}%` }}
        />
      </span>
      <span class="node-connection">{connectionText(client)}</span>
      <b class="node-note" title={note}>
        {note}
      </b>
    </>
  );
}

/** The CSS class with the colour of a client. */
export function clientTone({ status, connection }: ClientState): string {
  if (status === 'down' || connection === 'closed') return 'neutral';
  if (connection === 'expired') return 'critical';
  return connection === 'connected' ? 'violet' : 'warning';
}
