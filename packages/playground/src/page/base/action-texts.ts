import type { Action } from '../../recording/actions.ts';
import { formatList } from './format.ts';
import { t } from './language.ts';

/** A sentence about an action that has happened. */
export function describeAction(action: Action): string {
  const node = 'node' in action ? action.node : '';
  switch (action.type) {
    case 'start':
    case 'addClient':
      return t(`${node} starts.`, `${node} 启动。`);
    case 'kill':
      return t(`${node} is killed.`, `${node} 被终止。`);
    case 'powerCut':
      return t(`${node} loses power.`, `${node} 断电。`);
    case 'pause':
      return t(`${node} is paused.`, `${node} 被暂停。`);
    case 'resume':
      return t(`${node} resumes.`, `${node} 恢复运行。`);
    case 'fillDisk':
      return t(`The disk of ${node} is full.`, `${node} 的磁盘已满。`);
    case 'freeDisk':
      return t(`The disk of ${node} has space again.`, `${node} 的磁盘又有空间了。`);
    case 'cut':
    case 'slow':
    case 'restore': {
      const state = {
        cut: t('cut', '被切断'),
        slow: t('slow', '变慢'),
        restore: t('healed', '已修复'),
      }[action.type];
      return t(
        `The link between ${action.a} and ${action.b} is ${state}.`,
        `${action.a} 与 ${action.b} 之间的链路${state}。`,
      );
    }
    case 'partition': {
      const [a, b] = [action.a, action.b].map(formatList);
      return t(`A partition separates ${a} from ${b}.`, `网络分区把 ${a} 与 ${b} 隔开。`);
    }
    case 'heal':
      return t('All links are healed.', '所有链路已修复。');
    case 'addMember':
      return action.isObserver
        ? t('An observer is being added.', '正在添加 Observer。')
        : t('A voter is being added.', '正在添加投票成员。');
    case 'removeMember':
      return t(`${node} is being removed.`, `正在移除 ${node}。`);
    case 'input':
      return t(`${node} runs: ${action.line}`, `${node} 执行：${action.line}`);
    case 'write':
      return t(
        `${node} writes ${action.path} ${action.count === 1 ? 'once' : `${action.count} times`}.`,
        `${node} 写入 ${action.path} ${action.count} 次。`,
      );
  }
}

/** Whether an action breaks something. */
export function isFault({ type }: Action): boolean {
  return ['kill', 'powerCut', 'pause', 'fillDisk', 'cut', 'slow', 'partition'].includes(type);
}
