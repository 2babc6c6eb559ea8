import { all, member, members, sent, separated, upToDate, votes } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** Elections that are decided by zxid, myid and epoch. */
export const leaderDiesLesson: Lesson = {
  introduction: {
    en: 'A new leader must not forget any confirmed write. Every vote therefore carries three numbers of its candidate: the *epoch*, the *zxid* (the number of its last write) and the *myid*.',
    zh: '新 Leader 不能丢掉任何已确认的写入。因此每张选票都带着候选者的三个数：*epoch*、*zxid*（最后一次写入的编号）和 *myid*。',
  },
  scenario: ensemble(5, [shell('zkCli', 1), command('zkCli', 'create /x 1')]),
  view: { panel: 'log', showsClients: false },
  steps: [
    {
      task: {
        en: 'Select the link between zk5 and zk4, and *Cut* it.',
        zh: '选中 zk5 与 zk4 之间的链路，*切断*它。',
      },
      actions: [{ type: 'cut', a: 'zk5', b: 'zk4' }],
      until: [all(separated(['zk5'], ['zk4']), member('zk4', { phase: 'election' }))],
      result: {
        en: 'zk4 no longer hears the leader, and looks for a new one. The others stay with zk5.',
        zh: 'zk4 收不到 Leader 的消息，开始选举。其他成员仍然跟随 zk5。',
      },
    },
    {
      task: {
        en: 'Write something.',
        zh: '写入一次数据。',
      },
      actions: [command('zkCli', 'set /x 2')],
      until: [sent({ type: 'COMMIT' }), upToDate(4)],
      result: {
        en: 'Compare the zxids: four members have the write, and zk4 has missed it.',
        zh: '比较各成员的 zxid：四个成员有这次写入，zk4 错过了。',
      },
    },
    {
      task: {
        en: '*Kill* the leader zk5. Make a guess: which member will win?',
        zh: '*终止* Leader zk5。先猜一猜：谁会当选？',
      },
      actions: [{ type: 'kill', node: 'zk5' }],
      until: [votes('zk4', 3)],
      result: {
        en: 'zk4 has the highest myid left, yet it votes for zk3: a newer *zxid* counts for more. zk1, zk2 and zk3 have the same zxid, so the *myid* decides among them.',
        zh: '剩下的成员中 zk4 的 myid 最大，它却投给了 zk3：*zxid* 较新者优先。zk1、zk2、zk3 的 zxid 相同，才由 *myid* 决定。',
      },
    },
    {
      task: {
        en: 'Let the election finish.',
        zh: '等待选举结束。',
      },
      actions: [],
      until: [member('zk3', { role: 'leading' }), upToDate(4)],
      result: {
        en: 'zk3 leads in epoch 2, and zk4 has copied the missing write from it. Under zk4, that write would have been lost.',
        zh: 'zk3 成为 epoch 2 的 Leader，zk4 从它那里补上了错过的写入。假如 zk4 当选，这次写入就丢了。',
      },
    },
    {
      task: {
        en: '*Kill* zk2, and then zk3.',
        zh: '先*终止* zk2，再*终止* zk3。',
      },
      actions: [
        { type: 'kill', node: 'zk2' },
        { type: 'kill', node: 'zk3' },
      ],
      until: [all(members(3, { status: 'down' }), members(2, { phase: 'election' }))],
      result: {
        en: 'Two of five are no majority. The ensemble stops serving, because the missing three could know of newer writes.',
        zh: '5 个成员只剩 2 个，无法过半。集群停止服务，因为缺席的三个成员可能拥有更新的写入。',
      },
    },
    {
      task: {
        en: '*Heal* the link, and *Start* zk5. It has every write and the highest myid: will it win?',
        zh: '*修复*链路，再*启动* zk5。它拥有全部写入，myid 也最大，会当选吗？',
      },
      actions: [
        { type: 'restore', a: 'zk5', b: 'zk4' },
        { type: 'start', node: 'zk5' },
      ],
      until: [votes('zk5', 4)],
      result: {
        en: 'No, it votes for zk4. Their zxids are equal, but zk5 is still in *epoch* 1 and zk4 in epoch 2. The epoch is compared first, because a later leader’s history replaces an earlier one’s.',
        zh: '不会，它投给了 zk4。两者的 zxid 相同，但 zk5 还停留在 *epoch* 1，zk4 已是 epoch 2。最先比较的正是 epoch，因为历史以较晚一届的 Leader 为准。',
      },
    },
    {
      task: {
        en: 'Let the election finish.',
        zh: '等待选举结束。',
      },
      actions: [],
      until: [member('zk5', { role: 'following', leaderId: 4 })],
      result: {
        en: 'Three of five are a majority again. zk4 leads in epoch 3, and the former leader follows.',
        zh: '5 个成员中有了 3 个，再次过半。zk4 成为 epoch 3 的 Leader，原来的 Leader 成了 Follower。',
      },
    },
  ],
  insight: {
    en: 'Epoch first, then zxid, then myid: the newest history leads.',
    zh: '先比 epoch，再比 zxid，最后比 myid。',
  },
  quiz: {
    question: {
      en: 'Three members are in the same epoch. zk1 and zk2 are at zxid 1.9, zk3 at 1.8. Which one wins?',
      zh: '三个成员的 epoch 相同。zk1 和 zk2 的 zxid 是 1.9，zk3 是 1.8。谁会当选？',
    },
    answer: {
      en: 'zk2. The zxid rules out zk3, and the myid decides between the other two.',
      zh: 'zk2。zk3 因 zxid 较旧而落选，另外两个再比 myid。',
    },
  },
  javaNote: {
    en: 'Java compares votes in the same way, but always waits 200 ms for a better one. Meerkat does not wait for a member that refuses connections. Here, as in Java, an election disconnects every client; a Meerkat server keeps them connected for up to two seconds (`electionHoldMs`), so they see only a pause.',
    zh: 'Java 版比较选票的规则相同，但总会多等 200 毫秒。Meerkat 不会等待拒绝连接的成员。这里与 Java 版一样，选举会断开所有客户端；真实的 Meerkat 服务器会把连接保持最多两秒（`electionHoldMs`），客户端只会感到短暂停顿。',
  },
};
