import type { Moment } from '../../recording/recording.ts';
import type { ClientState } from '../../recording/states.ts';
import { t } from '../base/language.ts';
import { describeReport } from '../base/program-texts.ts';
import { connectionText } from '../base/state-texts.ts';

/** The content of a client's card: its session, its connection, and the report of its program. */
export function ClientCard({ client, moment }: { client: ClientState; moment: Moment }) {
  const session = moment.sessions.find(({ id }) => id === client.sessionId);
  const leftMs = (session?.expiresMs ?? Number.POSITIVE_INFINITY) - moment.timeMs;
  const share = session === undefined ? 0 : Math.max(0, Math.min(1, leftMs / session.timeoutMs));
  const sessionText = session ? t('Session alive', '会话有效') : t('No session', '没有会话');
  const watched = client.watches[0]?.path;
  const report = client.report && client.status !== 'down' ? describeReport(client.report) : null;
  const note = report?.text ?? (watched ? t(`Watches ${watched}`, `监听 ${watched}`) : sessionText);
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
      <span class={`node-note ${report?.tone ?? 'neutral'}`} title={note}>
        {note}
      </span>
    </>
  );
}

/** The CSS class with the colour of a client. */
export function clientTone({ status, connection }: ClientState): string {
  if (status === 'down' || connection === 'closed') return 'neutral';
  if (connection === 'expired') return 'critical';
  return connection === 'connected' ? 'violet' : 'warning';
}
