import type { EndedSession } from '@meerkat/api';
import { elapsedText, localWording, paragraph, sessionEndSentences } from '@meerkat/api/text';
import { useServerNow } from '../base/clock.ts';
import { language, t } from '../language/translate.ts';
import { Time } from '../widgets/values.tsx';

/** Explains the end of a session. An expiry also has a timeline of the silence before it. */
export function SessionEnd({ session }: { session: EndedSession }) {
  const [cause, ...evidence] = sessionEndSentences(
    session,
    localWording(language.value, useServerNow()),
  );
  const { endedBy, silentMs, endedAtMs } = session;
  return (
    <div class={`session-end ${endedBy === 'timeout' ? 'warning' : 'neutral'}`}>
      <h2>{cause}</h2>
      <p>{paragraph(evidence, language.value)}</p>
      {endedBy === 'timeout' && silentMs !== null && (
        <ol class="timeline">
          <li>
            <strong>{t('Last heard')}</strong>
            <Time ms={endedAtMs - silentMs} />
          </li>
          <li class="silence">
            {t('silent for {span}', { span: elapsedText(silentMs, language.value) })}
          </li>
          <li>
            <strong>{t('Expired')}</strong>
            <Time ms={endedAtMs} />
          </li>
        </ol>
      )}
    </div>
  );
}
