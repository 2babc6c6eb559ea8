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
