import { all, member, sent, upToDate, written } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** The messages of one write, and the moment from which it is safe. */
export const writeLesson: Lesson = {
  introduction: {
    en: 'Follow one write, message by message, and find the moment from which it cannot be lost. zk3 leads, and its link to zk2 is slow.',
    zh: '逐条消息跟踪一次写入，找出它从哪一刻起不会再丢失。Leader 是 zk3，它到 zk2 的链路很慢。',
  },
  scenario: ensemble(
    3,
    [shell('zkCli', 1), command('zkCli', 'create /x 1')],
    [{ type: 'slow', a: 'zk3', b: 'zk2', delayMs: 500 }],
  ),
  view: { panel: 'log', showsClients: true },
  steps: [
    {
      task: {
        en: 'Send a write.',
        zh: '发出一次写入。',
      },
      actions: [command('zkCli', 'set /x 2')],
      until: [sent({ type: 'REQUEST', operation: 'setData' })],
      result: {
        en: 'A follower cannot decide on a write. zk1 passes it to the leader as a REQUEST.',
        zh: 'Follower 无权决定写入。zk1 用 REQUEST 把它转发给 Leader。',
      },
    },
    {
      task: {
        en: 'Press *Next event* to see the leader react.',
        zh: '点击*下一事件*，看 Leader 如何处理。',
      },
      actions: [],
      until: [sent({ type: 'PROPOSAL' })],
      result: {
        en: 'The leader numbers the write, and sends a PROPOSAL to each follower. The zxid 1.3 means epoch 1, change 3.',
        zh: 'Leader 为写入编号，并向每个 Follower 发送 PROPOSAL。zxid 1.3 表示 epoch 1 的第 3 次变更。',
      },
    },
    {
      task: {
        en: 'Step to the answer of zk1.',
        zh: '继续，看 zk1 的应答。',
      },
      actions: [],
      until: [sent({ type: 'ACK', from: 'zk1' })],
      result: {
        en: 'ACK means “it is on my disk”. The zxid is drawn *hollow*: stored, but not yet visible to clients.',
        zh: 'ACK 的意思是“我已落盘”。此时 zxid 是*空心*的：已经保存，但客户端还看不到。',
      },
    },
    {
      task: {
        en: 'Step again. Does the leader wait for zk2?',
        zh: '继续。Leader 会等 zk2 吗？',
      },
      actions: [],
      until: [sent({ type: 'COMMIT' })],
      result: {
        en: 'No. Its own disk and that of zk1 are 2 of 3, so the write is safe. The leader sends COMMIT, and the zxid turns *solid*.',
        zh: '不会。它自己加上 zk1，3 个成员中已有 2 个落盘，写入安全了。Leader 发出 COMMIT，zxid 变为*实心*。',
      },
    },
    {
      task: {
        en: 'Step to the reply.',
        zh: '继续，直到发出响应。',
      },
      actions: [],
      until: [sent({ type: 'reply', operation: 'setData' })],
      result: {
        en: 'zk1 changes its tree and answers the client. The proposal has not even reached zk2.',
        zh: 'zk1 更新数据树并响应客户端。此时提议甚至还没有到达 zk2。',
      },
    },
    {
      task: {
        en: 'Put it to the test: *Cut* the slow link, so that zk2 misses the write. Then choose *Power cut* at the leader.',
        zh: '检验一下：*切断*那条慢链路，让 zk2 收不到这次写入，再让 Leader *断电*。',
      },
      actions: [
        { type: 'cut', a: 'zk3', b: 'zk2' },
        { type: 'powerCut', node: 'zk3' },
      ],
      until: [member('zk3', { status: 'down' }), all(written('/x', 1), upToDate(2))],
      result: {
        en: 'The new leader has the write. A majority stored it, a majority votes, and two majorities always share a member. That member votes for no history older than its own.',
        zh: '新 Leader 拥有这次写入。落盘需要过半，当选也需要过半，而两个过半的集合必有共同的成员，它不会投票给历史比自己旧的候选者。',
      },
    },
  ],
  insight: {
    en: 'More than half on disk is enough; the slowest member delays no write.',
    zh: '过半落盘即可提交，最慢的成员不拖累别人。',
  },
  quiz: {
    question: {
      en: 'A client loses its connection before the reply. Has its write happened?',
      zh: '客户端在收到响应之前断开了连接。它的写入生效了吗？',
    },
    answer: {
      en: 'It cannot know: the write may be lost, committed, or still to be committed. Only a successful reply proves that a write is safe. Without one, `sync` and read before trying again.',
      zh: '无法确定：写入可能已丢失，可能已提交，也可能稍后才提交。只有成功的响应才能证明写入安全。没有响应时，应先 `sync` 并读取，再决定是否重试。',
    },
  },
  javaNote: {
    en: 'The messages are the same. Logs and shells print the zxid 1.3 as `0x100000003`.',
    zh: '消息完全相同。日志和命令行会把 zxid 1.3 显示为 `0x100000003`。',
  },
};
