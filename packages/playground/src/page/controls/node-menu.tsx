import { Button, type IconName } from '@meerkat/console/shared';
import type { Action } from '../../recording/actions.ts';
import { limits } from '../../recording/limits.ts';
import type { NodeName } from '../../recording/names.ts';
import type { WorldState } from '../../recording/world-state.ts';
import { t } from '../base/language.ts';
import { linkBetween } from '../stage/partition.ts';
import { MenuItem } from './menu.tsx';

interface ItemsProps {
  state: WorldState;
  node: NodeName;
  act: (action: Action) => void;
}

/** The commands that apply to a member or a client now, and the ways to the menus of its links. */
export function NodeItems({
  state,
  node,
  act,
  onLink,
}: ItemsProps & { onLink: (peer: NodeName) => void }) {
  const texts = commandTexts();
  const client = state.clients.find(({ name }) => name === node);
  const write = (count: number) => act({ type: 'write', node, path: '/x', count });
  const peers = state.members.map(({ name }) => name).filter((name) => name !== node);
  return (
    <>
      {commandsFor(state, node).map((type) => {
        const [icon, text, note] = texts[type];
        return (
          <MenuItem
            key={type}
            icon={icon}
            text={text}
            note={note}
            onClick={() => act({ type, node })}
          />
        );
      })}
      {client?.status === 'running' && (
        <>
          <MenuItem icon="edit" text={t('Write', '写入')} note="/x" onClick={() => write(1)} />
          <MenuItem
            icon="skip"
            text={t('Write 5,000 times', '写入 5,000 次')}
            note="/x"
            onClick={() => write(5000)}
          />
        </>
      )}
      <MenuItem
        icon="cut"
        text={t('Isolate', '隔离')}
        note={t('cuts its links to members', '切断它到各成员的链路')}
        onClick={() => act({ type: 'partition', a: [node], b: peers })}
      />
      <fieldset class="controls">
        <legend>{t('Its link to', '它的链路')}</legend>
        {peers.map((peer) => (
          <Button
            key={peer}
            icon={linkIcons[linkBetween(state, node, peer)]}
            onClick={() => onLink(peer)}
          >
            {peer}
          </Button>
        ))}
      </fieldset>
    </>
  );
}

/** The commands for the link between two nodes. */
export function LinkItems({ state, node: a, peer: b, act }: ItemsProps & { peer: NodeName }) {
  const link = linkBetween(state, a, b);
  return (
    <>
      <MenuItem
        icon="cut"
        text={t('Cut', '切断')}
        note={t('no message gets through', '消息无法通过')}
        disabled={link === 'cut'}
        onClick={() => act({ type: 'cut', a, b })}
      />
      <MenuItem
        icon="clock"
        text={t('Slow down', '减速')}
        note={t(`adds ${delayMs} ms`, `增加 ${delayMs} 毫秒延迟`)}
        disabled={link === 'slow'}
        onClick={() => act({ type: 'slow', a, b, delayMs })}
      />
      <MenuItem
        icon="link"
        text={t('Heal', '修复')}
        note={t('back to normal', '恢复正常')}
        disabled={link === 'normal'}
        onClick={() => act({ type: 'restore', a, b })}
      />
    </>
  );
}

/** Makes a follower lag visibly, without reaching a timeout. */
const delayMs = 500;
const linkIcons = { normal: 'link', slow: 'clock', cut: 'cut' } as const;

type NodeCommand = keyof ReturnType<typeof commandTexts>;

function commandsFor({ members, clients }: WorldState, node: NodeName): NodeCommand[] {
  const member = members.find(({ name }) => name === node);
  const status = (member ?? clients.find(({ name }) => name === node))?.status;
  const commands: NodeCommand[] =
    status === 'down' ? ['start'] : ['kill', status === 'paused' ? 'resume' : 'pause'];
  if (member === undefined) return commands;
  if (status !== 'down') commands.push('powerCut');
  commands.push(member.isDiskFull ? 'freeDisk' : 'fillDisk');
  const voters = members.filter(({ isObserver }) => !isObserver);
  if (member.isObserver || voters.length > limits.votersMin) commands.push('removeMember');
  return commands;
}

function commandTexts() {
  return {
    start: ['play', t('Start', '启动'), t('runs a new process', '运行新的进程')],
    kill: ['close', t('Kill', '终止'), t('ends its process at once', '立即结束进程')],
    pause: [
      'pause',
      t('Pause', '暂停'),
      t('like a long garbage collection', '如同一次漫长的垃圾回收'),
    ],
    resume: ['play', t('Resume', '恢复'), t('continues where it was', '从停下的地方继续')],
    powerCut: ['power', t('Power cut', '断电'), t('loses unsynced data', '丢失未落盘的数据')],
    fillDisk: ['member', t('Fill disk', '写满磁盘'), t('its next write fails', '下一次写盘将失败')],
    freeDisk: ['member', t('Free disk', '清理磁盘'), t('it can write again', '又可以写盘了')],
    removeMember: ['remove', t('Remove', '移除'), t('leaves the ensemble', '退出集群')],
  } satisfies Record<string, [icon: IconName, text: string, note: string]>;
}
