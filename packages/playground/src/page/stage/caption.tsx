import { useStore } from '@meerkat/console/shared';
import type { RecordedEvent } from '../../recording/events.ts';
import { isStep } from '../../recording/steps.ts';
import { describeAction } from '../base/action-texts.ts';
import { formatTime } from '../base/format.ts';
import { t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';
import { explainMessage, messageLabel, messageTone } from '../base/message-texts.ts';
import type { Frame } from '../base/playback.ts';
import { hiddenChannels, selectedEvent } from '../base/view.ts';
import type { Editor } from './editor.ts';

/** Explains the latest event in a sentence. */
export function Caption({ frame, editor }: { frame: Frame; editor: Editor | undefined }) {
  const selected = useStore(selectedEvent);
  const event =
    frame.stepEvent ?? (selected?.timeMs === frame.moment.timeMs ? selected : latestEvent(frame));
  if (event === undefined) return <p class="caption" />;
  return (
    <p class="caption">
      {event.kind === 'message' && (
        <span class={`badge ${messageTone(event)}`}>{messageLabel(event)}</span>
      )}
      <span class="caption-text">{explain(event, editor)}</span>
      <time>{formatTime(event.timeMs)}</time>
    </p>
  );
}

function latestEvent({ recording, moment: { eventCount } }: Frame): RecordedEvent | undefined {
  const hidden = hiddenChannels();
  return recording.events
    .slice(Math.max(0, eventCount - pageLimits.captionEventsMax), eventCount)
    .findLast((event) => isStep(event, hidden));
}

function explain(event: RecordedEvent, editor: Editor | undefined): string {
  switch (event.kind) {
    case 'message':
      return (
        explainMessage(event) + (event.isBlocked ? t(' The link is cut.', '但链路已被切断。') : '')
      );
    case 'action':
      return describeAction(event.action);
    case 'sessionExpired': {
      const name = event.client ?? event.sessionId;
      return t(
        `The session of ${name} expires. Its ephemeral znodes go with it.`,
        `${name} 的会话过期，它的临时节点随之删除。`,
      );
    }
    case 'resource':
      return `${event.name}: ${editor?.describeReport(event.report) ?? event.report.code}`;
    case 'notice':
      return event.text;
    default:
      return '';
  }
}
