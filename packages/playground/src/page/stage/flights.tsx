import { useStore } from '@meerkat/console/shared';
import type { Message } from '../../recording/events.ts';
import { messageLabel, messageTone } from '../base/message-texts.ts';
import type { Playback } from '../base/playback.ts';
import { hiddenChannels, selectedEvent, showsClients, showsPings } from '../base/view.ts';
import { pointOn } from './geometry.ts';
import { labelsOf } from './labels.ts';
import type { Layout } from './layout.ts';
import { routeOf } from './routes.ts';

/**
 * The messages in flight, as labels that pass below the cards. They are the only
 * part of the page that is rendered for every frame. The table of messages is their text form.
 */
export function Flights({ playback, layout }: { playback: Playback; layout: Layout }) {
  const { moment, stepEvent } = useStore(playback.frame);
  const isPlaying = useStore(playback.isPlaying);
  const selected = useStore(selectedEvent);
  useStore(showsPings);
  useStore(showsClients);
  const hidden = hiddenChannels();
  const messages = moment.inFlight.filter(
    (one) => one === selected || !hidden.includes(one.channel),
  );
  const labels = labelsOf(messages);
  return (
    <div class={`flights ${labels.length > smallLabelsAbove ? 'crowded' : ''}`} aria-hidden="true">
      {labels.map(({ key, messages, count }) => {
        const message =
          messages.find((one) => one === selected || one === stepEvent) ?? messages[0];
        const route = routeOf(layout, message.from, message.to);
        if (route === null) return null;
        const share = shareOfWay(message, moment.timeMs, isPlaying);
        const { x, y } = pointOn(route, share);
        const angle = Math.atan2(route[2].y - route[0].y, route[2].x - route[0].x);
        // The two directions of a link must not cover each other.
        const place = `${x}px,${y + (angle >= 0 && angle < Math.PI ? -8 : 8)}px`;
        const text = messageLabel(message);
        const hasArrow = message.vote === undefined || labels.length <= shortVotesAbove;
        return (
          <span
            key={key}
            class={`flight ${messageTone(message)}`}
            data-blocked={message.isBlocked}
            data-selected={message === selected}
            style={{ transform: `translate(${place})` }}
          >
            {hasArrow && <i style={{ rotate: `${angle - Math.PI / 2}rad` }} />}
            {count > 1 ? `${text} +${count - 1}` : text}
          </span>
        );
      })}
    </div>
  );
}

/** Numbers of labels above which votes have no arrow, and labels get smaller. */
const shortVotesAbove = 6;
const smallLabelsAbove = 20;
const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');
/** A label that does not move is this far from the cards, which would cover it. */
const restingShare = 0.38;

function shareOfWay(message: Message, timeMs: number, isPlaying: boolean): number {
  if (reducedMotion.matches) return restingShare;
  const share = (timeMs - message.timeMs) / (message.arrivesMs - message.timeMs);
  if (message.isBlocked) return isPlaying ? Math.min(share, restingShare) : restingShare;
  return isPlaying ? share : restingShare + share * (1 - 2 * restingShare);
}
