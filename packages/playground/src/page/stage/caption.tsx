import { useStore } from '@meerkat/console/shared';
import type { RecordedEvent } from '../../recording/events.ts';
import { isStep } from '../../recording/steps.ts';
import { describeAction } from '../base/action-texts.ts';
import { formatTime } from '../base/format.ts';
import { t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';
import { explainMessage, messageLabel, messageTone } from '../base/message-texts.ts';
import type { Frame, Playback } from '../base/playback.ts';
import { describeReport, resourceTitle } from '../base/program-texts.ts';
import { hiddenChannels, selectedEvent } from '../base/view.ts';

/** Explains the latest event in a sentence. */
export function Caption({ playback }: { playback: Playback }) {
  const frame = useStore(playback.calmFrame);
  const isPlaying = useStore(playback.isPlaying);
  const selected = useStore(selectedEvent);
  const isSelected = frame.stepEvent === null && selected?.timeMs === frame.moment.timeMs;
  const event = isSelected ? selected : mainEvent(frame);
  if (event === undefined) return <p class="caption" />;
  return (
    <p class="caption">
      {event.kind === 'message' && (
        <span class={`badge ${messageTone(event)}`}>{messageLabel(event)}</span>
      )}
      <span class="caption-text">
        {explain(event)}
        {event.kind === 'action' && !isPlaying && (
          <small>
            {t(
              'Time is paused. Press Play or Next event to see the effect.',
              '时间已暂停。点击“播放”或“下一事件”查看效果。',
            )}
          </small>
        )}
      </span>
      <time>{formatTime(event.timeMs)}</time>
    </p>
  );
}

/** Of the votes of one instant, a vote for another member explains the most. */
function mainEvent(frame: Frame): RecordedEvent | undefined {
  const event = frame.stepEvent ?? latestEvent(frame);
  if (event?.kind !== 'message' || event.vote === undefined) return event;
  const votes = frame.moment.inFlight.filter(({ timeMs }) => timeMs === event.timeMs);
  const withReason = (reason: string) => votes.findLast(({ vote }) => vote?.reason === reason);
  return withReason('epoch') ?? withReason('zxid') ?? withReason('id') ?? event;
}

function latestEvent({ recording, moment: { eventCount } }: Frame): RecordedEvent | undefined {
  const hidden = hiddenChannels();
  return recording.events
    .slice(Math.max(0, eventCount - pageLimits.captionEventsMax), eventCount)
    .findLast((event) => isStep(event, hidden));
}

function explain(event: RecordedEvent): string {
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
      return `${resourceTitle(event.name)}: ${describeReport(event.report)?.text ?? event.report.code}`;
    case 'notice':
      return event.text;
    default:
      return '';
  }
}
