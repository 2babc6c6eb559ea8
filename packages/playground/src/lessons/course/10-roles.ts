import { all, members, sent, upToDate } from '../conditions.ts';
import type { Condition, Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** The client that changes the members has closed its session, which is a write too. */
const isReconfigured: Condition = ({ sessions }) => sessions.every(({ client }) => client !== null);

function hasVoters(count: number): Condition {
  return (state) => state.members.every(({ voters }) => voters.length === count);
}

/** The cost of a write with more voters, and with observers. */
export const rolesLesson: Lesson = {
  introduction: {
    en: 'Every member answers reads, so more members serve more readers. The leader and its followers are *voters*. An *observer* has a copy of the tree, but no vote. Compare their cost.',
    zh: '每个成员都能处理读请求，成员越多，读能力越强。Leader 和 Follower 是*投票成员*；*Observer* 有数据副本，但不投票。来比较一下两者的代价。',
  },
  scenario: ensemble(3, [shell('zkCli', 3), command('zkCli', 'create /x 0')]),
  view: { panel: 'log', showsClients: false },
  steps: [
    {
      task: {
        en: 'Write once, and count the messages between members.',
        zh: '写入一次，数一数成员之间的消息。',
      },
      actions: [command('zkCli', 'set /x 1')],
      until: [
        sent({ type: 'PROPOSAL', operation: 'setData' }),
        sent({ type: 'COMMIT' }),
        upToDate(3),
      ],
      result: {
        en: '*6 messages*: PROPOSAL, ACK and COMMIT for each follower. The write waits for *2 of 3* disks.',
        zh: '*6 条消息*：每个 Follower 各有 PROPOSAL、ACK、COMMIT。写入要等 *3 个中的 2 个*落盘。',
      },
    },
    {
      task: {
        en: '*Add* two voters.',
        zh: '*添加*两个投票成员。',
      },
      actions: [
        { type: 'addMember', isObserver: false },
        { type: 'addMember', isObserver: false },
      ],
      until: [all(isReconfigured, hasVoters(5), members(4, { role: 'following' }), upToDate(5))],
      result: {
        en: 'The ensemble now survives two failures instead of one.',
        zh: '集群现在能容忍两个成员故障，而不只是一个。',
      },
    },
    {
      task: {
        en: 'Write again.',
        zh: '再写入一次。',
      },
      actions: [command('zkCli', 'set /x 2')],
      until: [
        sent({ type: 'PROPOSAL', operation: 'setData' }),
        sent({ type: 'COMMIT' }),
        upToDate(5),
      ],
      result: {
        en: '*12 messages*, and the write waits for *3 of 5* disks. Every voter makes writes more expensive.',
        zh: '*12 条消息*，写入要等 *5 个中的 3 个*落盘。投票成员越多，写入的代价越高。',
      },
    },
    {
      task: {
        en: '*Remove* zk5 and zk4.',
        zh: '*移除* zk5 和 zk4。',
      },
      actions: [
        { type: 'removeMember', node: 'zk5' },
        { type: 'removeMember', node: 'zk4' },
      ],
      until: [all(isReconfigured, members(3, {}), upToDate(3))],
      result: {
        en: 'Three voters are left.',
        zh: '又只剩三个投票成员了。',
      },
    },
    {
      task: {
        en: '*Add* two observers instead.',
        zh: '改为*添加*两个 Observer。',
      },
      actions: [
        { type: 'addMember', isObserver: true },
        { type: 'addMember', isObserver: true },
      ],
      until: [all(isReconfigured, members(2, { role: 'observing' }), upToDate(5))],
      result: {
        en: 'Five members answer reads again, but only three vote.',
        zh: '又有五个成员处理读请求，但只有三个参与投票。',
      },
    },
    {
      task: {
        en: 'Write once more.',
        zh: '最后再写入一次。',
      },
      actions: [command('zkCli', 'set /x 3')],
      until: [
        sent({ type: 'PROPOSAL', operation: 'setData' }),
        sent({ type: 'INFORM' }),
        upToDate(5),
      ],
      result: {
        en: '*8 messages*, and only *2 of 3* disks. Each observer gets one INFORM after the commit. In return, it cannot replace a failed voter.',
        zh: '*8 条消息*，只需 *3 个中的 2 个*落盘。每个 Observer 只在提交后收到一条 INFORM；相应地，它不能顶替故障的投票成员。',
      },
    },
  ],
  insight: {
    en: 'Observers add readers without making writes wait for more members.',
    zh: 'Observer 扩展读能力，不增加写入所需的票数。',
  },
  javaNote: {
    en: 'No difference. Both need `reconfigEnabled=true` to change members while they run.',
    zh: '没有区别。要在运行中变更成员，两者都需要设置 `reconfigEnabled=true`。',
  },
};
