import { member, votes } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';

/** The election in a new ensemble. */
export const firstLeaderLesson: Lesson = {
  introduction: {
    en: 'One member, the *leader*, puts all writes in order; the others are *followers*. A leader needs the votes of a *majority*: here 2 of 3. Each member has a number, its *myid*.',
    zh: '所有写入都由一个成员排定顺序，它是 *Leader*，其他成员是 *Follower*。当选需要*过半*的选票，这里是 3 票中的 2 票。每个成员都有一个编号，叫作 *myid*。',
  },
  scenario: { seed: 1, voters: 3, down: [1, 2, 3] },
  view: { panel: 'log', showsClients: false },
  steps: [
    {
      task: {
        en: 'Select zk1, and *Start* it.',
        zh: '选中 zk1，*启动*它。',
      },
      actions: [{ type: 'start', node: 'zk1' }],
      until: [member('zk1', { phase: 'election' })],
      result: {
        en: 'zk1 votes for itself. One vote of three is no majority, so it keeps looking and serves no clients.',
        zh: 'zk1 投票给自己。3 票中只得 1 票，没有过半，所以它一直处于选举中，不提供服务。',
      },
    },
    {
      task: {
        en: '*Start* zk2, and watch the vote of zk1.',
        zh: '*启动* zk2，留意 zk1 的选票。',
      },
      actions: [{ type: 'start', node: 'zk2' }],
      until: [votes('zk1', 2)],
      result: {
        en: 'zk1 has changed its vote. A member always backs the best candidate that it has heard of. Neither has a *history* of writes yet, so the higher myid is better.',
        zh: 'zk1 改票了。成员总是支持自己所知的最佳候选者。两者都还没有写入*历史*，所以 myid 大的更优。',
      },
    },
    {
      task: {
        en: 'Let the election finish.',
        zh: '等待选举结束。',
      },
      actions: [],
      until: [member('zk2', { role: 'leading' }), member('zk1', { role: 'following' })],
      result: {
        en: 'Two votes of three: zk2 leads. Its term of office has a number, the *epoch*. This is epoch 1.',
        zh: '3 票得 2 票，zk2 当选。Leader 的每届任期都有编号，叫作 *epoch*，现在是 1。',
      },
    },
    {
      task: {
        en: '*Start* zk3. It has the highest myid: will it take over?',
        zh: '*启动* zk3。它的 myid 最大，会取而代之吗？',
      },
      actions: [{ type: 'start', node: 'zk3' }],
      until: [member('zk3', { role: 'following', leaderId: 2 })],
      result: {
        en: 'No. The others have answered that zk2 already leads a majority, so zk3 follows.',
        zh: '不会。其他成员告诉它 zk2 已获过半支持，于是 zk3 成为 Follower。',
      },
    },
  ],
  insight: {
    en: 'With equal histories the highest myid wins, but a late member only follows.',
    zh: '历史相同时 myid 大者当选；晚到者只能跟随。',
  },
  quiz: {
    question: {
      en: 'Five new members start slowly, from zk1 to zk5. Which one leads?',
      zh: '五个新成员从 zk1 到 zk5 逐个缓慢启动，谁会当选？',
    },
    answer: {
      en: 'zk3. It completes the first majority, 3 of 5, and has the highest myid in it.',
      zh: 'zk3。它启动时首次凑够过半（5 个中的 3 个），而其中它的 myid 最大。',
    },
  },
  javaNote: {
    en: 'With a majority reached, Java waits another 200 ms for a better vote. Meerkat decides at once if all reachable voters agree.',
    zh: '得票过半后，Java 版还会再等 200 毫秒，看有没有更优的选票。只要所有可达的投票成员意见一致，Meerkat 就立即结束选举。',
  },
};
