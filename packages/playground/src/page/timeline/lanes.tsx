import { Choice, useStore } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { memberName } from '../../recording/names.ts';
import type { LaneSpan, Recording } from '../../recording/recording.ts';
import { describeAction, isFault } from '../base/action-texts.ts';
import { formatDuration, formatTime } from '../base/format.ts';
import { language, t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { stateText, stateTones } from '../base/state-texts.ts';
import { percentOf, type TimeWindow, windowOf } from './time-window.ts';

/** The roles of all members over time, with marks for faults. Dragging moves to any moment. */
export function Lanes({ playback, children }: { playback: Playback; children: ComponentChildren }) {
  const { recording, moment } = useStore(playback.calmFrame);
  const [zoom, setZoom] = useState('0');
  const shown = windowOf(moment.timeMs, recording.endMs, Number(zoom));
  const lanes = [...recording.lanes].sort(([a], [b]) => a - b);
  const changes = [
    ...lanes.map(([, spans]) => spans),
    recording.eventsOf('action'),
    recording.eventsOf('notice'),
  ];
  const drawing = useMemo(
    () => (
      <>
        <Marks recording={recording} shown={shown} playback={playback} />
        {lanes.map(([id, spans]) => (
          <Lane key={id} id={id} spans={spans} shown={shown} />
        ))}
        <Axis shown={shown} />
      </>
    ),
    [
      recording,
      changes.map(({ length }) => length).join(),
      shown.fromMs,
      shown.lengthMs,
      language.value,
    ],
  );
  const zooms = [10_000, 1000].map((ms) => [String(ms), formatDuration(ms)] as const);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return;
    event.preventDefault();
    playback.seek(moment.timeMs + shown.lengthMs / (event.key === 'ArrowLeft' ? -100 : 100));
  };
  return (
    <>
      <div class="lanes">
        <div aria-hidden="true">{drawing}</div>
        <span class="unrecorded" style={{ left: `${percentOf(recording.endMs, shown)}%` }} />
        <span class="playhead" style={{ left: `${percentOf(moment.timeMs, shown)}%` }} />
        <input
          type="range"
          aria-label={t('Moment', '时刻')}
          aria-valuetext={formatTime(moment.timeMs)}
          min={shown.fromMs}
          max={shown.fromMs + shown.lengthMs - 1}
          value={Math.floor(moment.timeMs)}
          onInput={(event) => playback.seek(event.currentTarget.valueAsNumber)}
          onKeyDown={onKeyDown}
        />
      </div>
      <div class="controls lane-tools">
        {children}
        <Choice
          label={t('Zoom', '缩放')}
          value={zoom}
          options={[['0', t('All', '全部')], ...zooms]}
          onChange={setZoom}
        />
      </div>
    </>
  );
}

/** The last span reaches to the end of the window; the time that is not recorded covers it. */
function Lane({ id, spans, shown }: { id: number; spans: readonly LaneSpan[]; shown: TimeWindow }) {
  return (
    <div class="lane">
      <b>{memberName(id)}</b>
      {spans.map(({ fromMs, state }, index) => {
        const left = percentOf(fromMs, shown);
        const width = percentOf(spans[index + 1]?.fromMs ?? Number.POSITIVE_INFINITY, shown) - left;
        if (width === 0 || state === 'removed') return null;
        return (
          <span
            key={fromMs}
            class={stateTones[state]}
            data-span={state}
            style={{ left: `${left}%`, width: `${width}%` }}
          >
            {width > 9 && stateText(state)}
          </span>
        );
      })}
    </div>
  );
}

/** Shortcuts for the pointer. The keyboard reaches the same events by stepping. */
function Marks(props: { recording: Recording; shown: TimeWindow; playback: Playback }) {
  const { recording, shown } = props;
  const marks = [
    ...recording
      .eventsOf('action')
      .filter(({ isSetUp }) => !isSetUp)
      .map(({ timeMs, action }) => ({
        timeMs,
        level: isFault(action) ? 'fault' : 'action',
        text: describeAction(action),
      })),
    ...recording.eventsOf('notice').filter(({ level }) => level !== 'info'),
  ].filter(({ timeMs }) => timeMs >= shown.fromMs && timeMs < shown.fromMs + shown.lengthMs);
  return (
    <div class="marks">
      {marks.map(({ timeMs, level, text }, index) => (
        <i
          key={index}
          data-mark={level}
          title={`${formatTime(timeMs)} ${text}`}
          style={{ left: `${percentOf(timeMs, shown)}%` }}
          onPointerDown={() => props.playback.seek(timeMs)}
        />
      ))}
    </div>
  );
}

function Axis({ shown: { fromMs, lengthMs, tickMs } }: { shown: TimeWindow }) {
  const ticksMs = Array.from({ length: lengthMs / tickMs }, (_, index) => fromMs + index * tickMs);
  return (
    <div class="axis">
      {ticksMs.map((ms) => (
        <span key={ms}>{formatDuration(ms)}</span>
      ))}
    </div>
  );
}
