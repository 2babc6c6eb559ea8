import { Choice, useStore } from '@meerkat/console/shared';
import type { MemberState } from '../../recording/states.ts';
import { leaderOf, type WorldState } from '../../recording/world-state.ts';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { selectedMember, selectedPanel } from '../base/view.ts';
import { LogView } from './log-view.tsx';
import { SessionsView } from './sessions-view.tsx';
import { StatView } from './stat-view.tsx';
import { TreeView } from './tree-view.tsx';

/** The tree, a Stat or the log of the selected member, or the sessions of the ensemble. */
export function MemberPanel({ playback }: { playback: Playback }) {
  const { recording, moment } = useStore(playback.calmFrame);
  const tab = useStore(selectedPanel);
  const id = useStore(selectedMember);
  const chosen = moment.members.find((one) => one.id === id);
  const usual = defaultMember(moment);
  const member = chosen ?? usual;
  const View = views[tab];
  return (
    <section class="panel member-panel" aria-label={t('Data', '数据')}>
      <header>
        <Choice
          label={t('View', '视图')}
          value={tab}
          options={[
            ['tree', t('Tree', '数据树')],
            ['stat', 'Stat'],
            ['sessions', t('Sessions', '会话')],
            ['log', t('Log', '日志')],
          ]}
          onChange={(next) => selectedPanel.set(next)}
        />
        <select
          aria-label={t('Show the data of', '显示哪个成员的数据')}
          hidden={tab === 'sessions'}
          value={chosen?.id ?? ''}
          onChange={({ currentTarget: { value } }) =>
            selectedMember.set(value ? Number(value) : null)
          }
        >
          <option value="">{t(`Auto: ${usual?.name ?? ''}`, `自动：${usual?.name ?? ''}`)}</option>
          {moment.members.map((one) => (
            <option key={one.id} value={one.id}>
              {one.name}
            </option>
          ))}
        </select>
      </header>
      {member && <View recording={recording} moment={moment} member={member} />}
      {member?.status === 'down' && tab !== 'sessions' && (
        <p class="panel-foot">
          {t(
            `${member.name} is down. This is its last state.`,
            `${member.name} 已停止，这是它最后的状态。`,
          )}
        </p>
      )}
    </section>
  );
}

const views = { tree: TreeView, stat: StatView, sessions: SessionsView, log: LogView };

function defaultMember(state: WorldState): MemberState | undefined {
  return (
    leaderOf(state) ?? state.members.find(({ status }) => status !== 'down') ?? state.members[0]
  );
}
