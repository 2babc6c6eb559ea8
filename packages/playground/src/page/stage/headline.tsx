import type { Moment } from '../../recording/recording.ts';
import { leaderOf } from '../../recording/world-state.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { stateOf, stateText } from '../base/state-texts.ts';
import { sidesOf } from './partition.ts';

/**
 * Names the leader and the majority. Screen readers announce changes of roles, and nothing else.
 */
export function Headline({ moment }: { moment: Moment }) {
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
