/** The words and colours for the states of members and clients. */
import type { LaneSpan } from '../../recording/recording.ts';
import type { ClientState, MemberState, Phase } from '../../recording/states.ts';
import { t } from './language.ts';

/** The role of a member, or the reason why it has none. */
export function stateOf({ status, role }: MemberState): LaneSpan['state'] {
  return status === 'running' ? role : status;
}

/** The word for the state of a member. */
export function stateText(state: LaneSpan['state']): string {
  return {
    leading: 'Leader',
    following: 'Follower',
    observing: 'Observer',
    looking: t('Looking', '选举中'),
    paused: t('Paused', '已暂停'),
    down: t('Down', '已停止'),
    removed: t('Removed', '已移除'),
  }[state];
}

/** The CSS class with the colour of each state. */
export const stateTones = {
  leading: 'info',
  following: 'ok',
  observing: 'teal',
  looking: 'warning',
  paused: 'violet',
  down: 'neutral',
  removed: 'neutral',
};

/** The name of a phase of ZAB. */
export function phaseText(phase: Phase): string {
  return {
    election: t('election', '选举'),
    discovery: t('discovery', '发现'),
    synchronization: t('sync', '同步'),
    broadcast: t('broadcast', '广播'),
  }[phase];
}

/** The state of a client's process, or else of its connection. */
export function connectionText({ status, connection, memberId }: ClientState): string {
  if (status !== 'running') return stateText(status);
  return {
    connected: t(`Connected to zk${memberId}`, `已连接 zk${memberId}`),
    connecting: t('Connecting', '连接中'),
    disconnected: t('Disconnected', '连接已断开'),
    expired: t('Session expired', '会话已过期'),
    closed: t('Session closed', '会话已关闭'),
  }[connection];
}
