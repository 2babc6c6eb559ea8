import { all, member, sent, upToDate, written } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** A member catches up by DIFF, then by SNAP. */
export const phasesLesson: Lesson = {
  introduction: {
    en: '*ZAB* is the protocol between members. A member passes its four phases after every start and every change of leader. zk1 is down, and has missed 5 writes.',
    zh: '*ZAB* 是成员之间的协议。每次启动或更换 Leader，成员都要经历它的四个阶段。zk1 已宕机，错过了 5 次写入。',
  },
  scenario: ensemble(
    3,
    [shell('zkCli', 3), command('zkCli', 'create /x 0')],
    [
      { type: 'kill', node: 'zk1' },
      { type: 'write', node: 'zkCli', path: '/x', count: 5 },
    ],
  ),
  view: { panel: 'log', showsClients: false },
  steps: [
    {
      task: {
        en: '*Start* zk1, and watch its bar of phases.',
        zh: '*启动* zk1，留意它的阶段条。',
      },
      actions: [{ type: 'start', node: 'zk1' }],
      until: [member('zk1', { phase: 'election' }), sent({ type: 'VOTE', to: 'zk1' })],
      result: {
        en: '*Election*: zk1 looks for a leader. The others answer that zk3 leads.',
        zh: '*选举*：zk1 寻找 Leader，其他成员回答是 zk3。',
      },
    },
    {
      task: {
        en: 'Let zk1 contact the leader.',
        zh: '让 zk1 联系 Leader。',
      },
      actions: [],
      until: [member('zk1', { phase: 'discovery' }), sent({ type: 'LEADERINFO', to: 'zk1' })],
      result: {
        en: '*Discovery*: the leader names its epoch. zk1 will promise to follow no older one, and report its last zxid.',
        zh: '*发现*：Leader 告知自己的 epoch。zk1 将承诺不再跟随更旧的 epoch，并报告自己最新的 zxid。',
      },
    },
    {
      task: {
        en: 'See how the leader fills the gap.',
        zh: '看 Leader 如何补齐差距。',
      },
      actions: [],
      until: [sent({ type: 'DIFF', to: 'zk1' }), member('zk1', { phase: 'synchronization' })],
      result: {
        en: '*Synchronization*: the leader sends a DIFF with just the 5 missing writes. zk1 must store them before it acknowledges NEWLEADER, the message that follows them.',
        zh: '*同步*：Leader 发送 DIFF，只含缺少的 5 次写入。zk1 必须先落盘，才能确认随后的 NEWLEADER 消息。',
      },
    },
    {
      task: {
        en: 'Wait for UPTODATE, the leader’s permission to serve.',
        zh: '等待 UPTODATE：Leader 用它通知 zk1 可以提供服务了。',
      },
      actions: [],
      until: [upToDate(3)],
      result: {
        en: '*Broadcast*: zk1 serves clients and takes part in writes. A new leader gets here only after it has synchronized a majority in this way.',
        zh: '*广播*：zk1 开始服务客户端并参与写入。新 Leader 必须先这样同步过半成员，才能进入这个阶段。',
      },
    },
    {
      task: {
        en: '*Kill* zk1 again, then select zkCli and *Write 5,000 times*.',
        zh: '再次*终止* zk1，然后选中 zkCli，*写入 5,000 次*。',
      },
      actions: [
        { type: 'kill', node: 'zk1' },
        { type: 'write', node: 'zkCli', path: '/x', count: 5000 },
      ],
      until: [all(written('/x', 5005), upToDate(2))],
      result: {
        en: 'The leader keeps only its last 500 writes at hand. zk1 is too far behind for a DIFF.',
        zh: 'Leader 手边只保留最近 500 次写入。zk1 落后太多，无法再用 DIFF。',
      },
    },
    {
      task: {
        en: '*Start* zk1.',
        zh: '*启动* zk1。',
      },
      actions: [{ type: 'start', node: 'zk1' }],
      until: [
        member('zk1', { phase: 'election' }),
        member('zk1', { phase: 'discovery' }),
        member('zk1', { phase: 'synchronization' }),
        all(member('zk1', { sync: 'SNAP' }), upToDate(3)),
      ],
      result: {
        en: 'The same four phases, but with a SNAP: a snapshot of the whole tree. All three trees are equal again.',
        zh: '同样是四个阶段，但这次用的是 SNAP，即整棵树的快照。三个成员的数据又一致了。',
      },
    },
  ],
  insight: {
    en: 'Before a leader serves, a majority has its history.',
    zh: 'Leader 提供服务之前，过半成员已与它一致。',
  },
  quiz: {
    question: {
      en: 'Why does a new leader not serve as soon as it is elected?',
      zh: '新 Leader 为什么不在当选后立即提供服务？',
    },
    answer: {
      en: 'Its last writes may be on its own disk only. If clients read them and the leader then died, those writes would vanish.',
      zh: '它最后几次写入可能只在自己的磁盘上。如果客户端读到之后它又宕机，这些写入就会凭空消失。',
    },
  },
  javaNote: {
    en: 'No difference. By default, both can also read a longer DIFF from the log on disk. This lesson turns that off with `snapshotSizeFactor=-1`.',
    zh: '没有区别。默认情况下，两者还能从磁盘日志中读出更长的 DIFF；本课用 `snapshotSizeFactor=-1` 关闭了这一功能。',
  },
};
