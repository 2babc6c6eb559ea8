import { Button, useStore } from '@meerkat/console/shared';
import { useMemo, useState } from 'preact/hooks';
import type { Message } from '../../recording/events.ts';
import { zxidText } from '../../recording/names.ts';
import { formatSeconds, formatTime } from '../base/format.ts';
import { language, t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';
import { explainMessage, messageLabel, messageTone, voteReason } from '../base/message-texts.ts';
import type { Playback } from '../base/playback.ts';
import { hiddenChannels, selectedEvent, showsClients, showsPings } from '../base/view.ts';
import { type FoundMessage, MessageSearch, matchesFilter } from './message-search.ts';
import { Filter, Pane, Rows } from './pane.tsx';

/** The latest messages up to the current moment: the text form of the stage. */
export function MessagePanel({ playback }: { playback: Playback }) {
  const { recording, moment } = useStore(playback.calmFrame);
  const [filter, setFilter] = useState('');
  const search = useMemo(
    () => new MessageSearch(recording.events, messageTest(filter)),
    [recording, filter, useStore(showsPings), useStore(showsClients), language.value],
  );
  const [isInUse, setInUse] = useState(false);
  // Rows that are out of view would take most of the time of a frame.
  const isPassing = useStore(playback.isPlaying) && !isInUse;
  const rows = search.latest(
    moment.eventCount,
    isPassing ? rowsInView(moment.clients.length > 0 ? 3 : 2) : pageLimits.tableRowsMax,
  );
  const event = useStore(selectedEvent);
  const selected = rows.find(({ message }) => message === event) ?? null;
  const title = t('Messages', '消息');
  return (
    <section
      class="panel message-panel"
      aria-label={title}
      onPointerEnter={() => setInUse(true)}
      onPointerLeave={({ pointerType }) => setInUse(pointerType === 'touch')}
    >
      <header>
        <h2>{title}</h2>
        <Filter
          label={t('Filter messages', '筛选消息')}
          example="zk2 ACK 1.4"
          value={filter}
          onChange={setFilter}
        />
      </header>
      <Pane
        label={t('Latest messages', '最近的消息')}
        followsEnd
        selection={{ rows, selected, select: (row) => select(playback, row?.message ?? null) }}
      >
        {rows.length === 0 ? (
          <p class="pane-note">
            {filter
              ? t('No message matches.', '没有匹配的消息。')
              : t('No messages yet.', '还没有消息。')}
          </p>
        ) : (
          <Rows
            kind="message-rows"
            titles={[t('Second', '秒'), t('Route', '收发方'), t('Message', '消息')]}
          >
            {rows.map(({ message, eventCount }) => (
              <MessageRow
                key={eventCount}
                playback={playback}
                message={message}
                isInFlight={message.arrivesMs > moment.timeMs}
                isSelected={message === event}
              />
            ))}
          </Rows>
        )}
      </Pane>
      {selected && <Explanation playback={playback} {...selected} />}
    </section>
  );
}

/** Panels share the window equally. A row takes about 26 pixels, with its share of the headers. */
function rowsInView(panels: number): number {
  return Math.min(Math.ceil(innerHeight / panels / 26), pageLimits.tableRowsMax);
}

interface RowProps {
  playback: Playback;
  message: Message;
  isInFlight: boolean;
  isSelected: boolean;
}

/** Most rows stay the same from frame to frame, so each keeps its elements. */
function MessageRow({ playback, message, isInFlight, isSelected }: RowProps) {
  return useMemo(
    () => (
      <tr
        class={`${messageTone(message)} ${isInFlight ? 'in-flight' : ''}`}
        aria-current={isSelected}
        onClick={() => select(playback, isSelected ? null : message)}
      >
        <td class="muted">{formatSeconds(message.timeMs)}</td>
        <td>{`${message.from} → ${message.to}`}</td>
        <td class="muted">
          <strong>{messageLabel(message)}</strong> {detailsOf(message)}
        </td>
      </tr>
    ),
    [playback, message, isInFlight, isSelected, language.value],
  );
}

function Explanation({ playback, message, eventCount }: FoundMessage & { playback: Playback }) {
  const { timeMs } = message;
  return (
    <div class="panel-foot">
      <p>{explainMessage(message)}</p>
      <Button
        icon="clock"
        label={t(`Go to ${formatTime(timeMs)}`, `跳到 ${formatTime(timeMs)}`)}
        onClick={() => playback.seek({ timeMs, eventCount })}
      />
    </div>
  );
}

/** Pauses, so that the row stays while the user reads its explanation. */
function select(playback: Playback, message: Message | null): void {
  if (message !== null) playback.pause();
  selectedEvent.set(message);
}

function messageTest(filter: string): (message: Message) => boolean {
  const hidden = hiddenChannels();
  const textOf = (message: Message) =>
    [message.from, message.to, message.type, messageLabel(message), detailsOf(message)].join(' ');
  return (message) =>
    !hidden.includes(message.channel) && (filter === '' || matchesFilter(textOf(message), filter));
}

function detailsOf({
  count,
  isBlocked,
  vote,
  zxid = vote?.zxid,
  operation,
  path,
}: Message): string {
  return [
    count > 1 && `×${count}`,
    isBlocked && t('(link cut)', '（链路已切断）'),
    zxid !== undefined && zxidText(zxid),
    vote && vote.reason !== 'established' && `· ${voteReason(vote)}`,
    operation === 'connect' ? t('connect', '连接') : operation,
    path,
  ]
    .filter(Boolean)
    .join(' ');
}
