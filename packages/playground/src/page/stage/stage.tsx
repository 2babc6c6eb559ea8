import { useStore } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Moment } from '../../recording/recording.ts';
import { leaderOf } from '../../recording/world-state.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { stateOf, stateText } from '../base/state-texts.ts';
import { Caption } from './caption.tsx';
import { Cards } from './cards.tsx';
import { Flights } from './flights.tsx';
import { layOut, leastSize } from './layout.ts';
import type { OnMenu } from './menu-target.ts';
import { Network } from './network.tsx';
import { sidesOf } from './partition.ts';

interface StageProps {
  playback: Playback;
  /** Without it, the stage is read-only. */
  onMenu?: OnMenu | undefined;
  /** Controls above the picture. */
  children?: ComponentChildren;
}

/**
 * The picture of an ensemble, between a headline with its state and a caption with its last event.
 */
export function Stage({ playback, onMenu, children }: StageProps) {
  const frame = useStore(playback.calmFrame);
  const { moment } = frame;
  const { ref, space } = useSpace();
  const members = moment.members.map(({ name }) => name);
  const clients = [...moment.clients.map(({ name }) => name), ...moment.resources.keys()];
  const layout = useMemo(() => layOut(members, clients, space), [[members, clients].join(), space]);
  const least = leastSize(members.length, clients.length, space.width);
  const fullHeight = Math.round(least.height * Math.min(1, space.width / least.width));
  return (
    <section class="stage" aria-label={t('Ensemble', '集群')}>
      <header>
        <Headline moment={moment} />
        {children}
      </header>
      <div class="picture" ref={ref} style={{ '--full-height': `${fullHeight}px` }}>
        <div
          class="plane"
          style={{
            width: `${layout.width}px`,
            height: `${layout.height}px`,
            scale: `${layout.scale}`,
          }}
        >
          <Network
            state={moment}
            layout={layout}
            onMenu={onMenu}
            onPartition={(partition) => playback.act(partition)}
          />
          <Flights playback={playback} layout={layout} />
          <div class="cards">
            <Cards frame={frame} layout={layout} onMenu={onMenu} />
          </div>
        </div>
      </div>
      <Caption playback={playback} />
    </section>
  );
}

/** Follows the size of the element `ref`, in pixels. */
function useSpace() {
  const ref = useRef<HTMLDivElement>(null);
  const [space, setSpace] = useState({ width: 640, height: 480 });
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const measure = () =>
      setSpace({ width: element.clientWidth || 1, height: element.clientHeight || 1 });
    // The width determines the least height, which must not change while observers run.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  return { ref, space };
}

/**
 * Names the leader and the majority. Screen readers announce changes of roles, and nothing else.
 */
function Headline({ moment }: { moment: Moment }) {
  const { members } = moment;
  const leader = leaderOf(moment);
  const voters = leader?.voters.length ?? members.filter(({ isObserver }) => !isObserver).length;
  const majority = Math.floor(voters / 2) + 1;
  const sides = sidesOf(moment);
  return (
    <div class="headline">
      <h2>
        {leader
          ? t(
              `${leader.name} leads in epoch ${leader.epoch}`,
              `${leader.name} 是 epoch ${leader.epoch} 的 Leader`,
            )
          : t('No leader', '没有 Leader')}
      </h2>
      <small title={sides.map(formatList).join(' | ')}>
        {voters > 0 &&
          t(`Majority: ${majority} of ${voters}`, `过半：${voters} 票中的 ${majority} 票`)}
        {sides.length > 1 &&
          t(' · split ', ' · 分区 ') + sides.map(({ length }) => length).join(' | ')}
      </small>
      <div class="spoken" aria-live="polite">
        {members.map((member) => (
          <p key={member.id}>{`${member.name}: ${stateText(stateOf(member))}`}</p>
        ))}
      </div>
    </div>
  );
}
