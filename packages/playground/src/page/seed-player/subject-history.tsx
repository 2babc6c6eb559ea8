import { Choice, useStore } from '@meerkat/console/shared';
import { useMemo, useState } from 'preact/hooks';
import { zxidText } from '../../recording/names.ts';
import { historyOf, type Subject } from '../../seeds/evidence.ts';
import { seedLimits } from '../../seeds/limits.ts';
import { formatSeconds } from '../base/format.ts';
import { t } from '../base/language.ts';
import { messageLabel, messageTone } from '../base/message-texts.ts';
import { selectedEvent } from '../base/view.ts';
import type { Inspection } from './inspection.ts';

/** The last messages about a zxid, znode or session that the violation names. */
export function SubjectHistory({ inspection }: { inspection: Inspection }) {
  const { recording, subjects, culprit } = inspection;
  const [choice, setChoice] = useState('0');
  const subject = subjects[Number(choice)];
  const selected = useStore(selectedEvent);
  const messages = useMemo(
    () => (subject === undefined ? [] : historyOf(recording, subject)),
    [subject],
  );
  if (subject === undefined) return null;
  const title = t(`History of ${subjectLabel(subject)}`, `${subjectLabel(subject)} 的历史`);
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      {subjects.length > 1 && (
        <Choice
          label={t('Subject', '对象')}
          value={choice}
          options={subjects.map((one, index) => [String(index), subjectLabel(one)] as const)}
          onChange={setChoice}
        />
      )}
      <div class="subject-history">
        <ol>
          {messages.slice(-seedLimits.historyRowsMax).map((message, index) => (
            <li key={index}>
              <button
                type="button"
                class={message === culprit ? 'critical culprit' : messageTone(message)}
                aria-current={message === selected}
                onClick={() => inspection.goTo(message)}
              >
                <time>{formatSeconds(message.timeMs)}</time> {`${message.from} → ${message.to} `}
                <strong>{messageLabel(message)}</strong> {message.operation}
                {message === culprit && (
                  <b>{t('This message breaks the promise.', '正是这条消息打破了承诺。')}</b>
                )}
              </button>
            </li>
          ))}
        </ol>
      </div>
    </section>
  );
}

function subjectLabel(subject: Subject): string {
  if (typeof subject === 'number') return `zxid ${zxidText(subject)}`;
  return subject.startsWith('/') ? subject : `${t('session', '会话')} …${subject.slice(-6)}`;
}
