import { useStore } from '@meerkat/console/shared';
import { useMemo, useState } from 'preact/hooks';
import { lineOf, messageBefore, type TraceLine } from '../../seeds/evidence.ts';
import { seedLimits } from '../../seeds/limits.ts';
import { countUpTo, positionOf } from '../../seeds/navigation.ts';
import { formatSeconds } from '../base/format.ts';
import { t } from '../base/language.ts';
import { selectedEvent } from '../base/view.ts';
import { Filter, Pane, Rows } from '../panels/pane.tsx';
import type { Inspection } from './inspection.ts';

/** The lines that `npm run simulate` prints, around the current moment or the selected message. */
export function TracePanel({ inspection }: { inspection: Inspection }) {
  const { recording, playback } = inspection;
  const { eventCount } = useStore(playback.calmFrame).moment;
  const [filter, setFilter] = useState('');
  const lines = useMemo(() => {
    const wanted = filter.toLowerCase();
    return recording.eventsOf('notice').filter(({ text }) => text.toLowerCase().includes(wanted));
  }, [filter]);
  const pastCount = countUpTo(recording, lines, eventCount);
  const index = countUpTo(recording, lines, useMarkedCount(inspection, eventCount)) - 1;
  const selected = lines[index] ?? null;
  // The rows change in jumps, so that most clicks do not move them.
  const around = seedLimits.traceRowsAround;
  const first = Math.max(0, index - (index % around) - around);
  const rows = lines.slice(first, first + 3 * around);
  const select = (line: TraceLine | null) => inspection.goTo(line ?? undefined);
  const title = t('Trace', '轨迹');
  return (
    <section class="panel" aria-label={title}>
      <header>
        <h2>{title}</h2>
        <Filter
          label={t('Filter the trace', '筛选轨迹')}
          example="is leading"
          value={filter}
          onChange={setFilter}
        />
      </header>
      <Pane label={t('Lines of the trace', '轨迹的各行')} selection={{ rows, selected, select }}>
        {rows.length === 0 ? (
          <p class="pane-note">{t('No line matches.', '没有匹配的行。')}</p>
        ) : (
          <Rows kind="trace-rows" titles={[t('Second', '秒'), t('Event', '事件')]}>
            {rows.map((line, at) => (
              <tr
                key={first + at}
                class={first + at < pastCount ? '' : 'muted'}
                data-level={line.level}
                aria-current={line === selected}
                onClick={() => select(line)}
              >
                <td class="muted">{formatSeconds(line.timeMs)}</td>
                <td lang="en">{line.text}</td>
              </tr>
            ))}
          </Rows>
        )}
      </Pane>
    </section>
  );
}

/** The events up to the marked line: that of a selected message, until the playback moves. */
function useMarkedCount({ recording }: Inspection, eventCount: number): number {
  const message = useStore(selectedEvent);
  const selection = useMemo(() => {
    if (message?.kind !== 'message') return null;
    const current = recording.events[eventCount - 1];
    // Several lines can follow one message. The line that has selected it stays marked.
    if (current?.kind === 'notice' && messageBefore(recording, current) === message) return null;
    const line = lineOf(recording, message);
    return line && { eventCount, markedCount: positionOf(recording, line).eventCount };
  }, [message]);
  return selection?.eventCount === eventCount ? selection.markedCount : eventCount;
}
