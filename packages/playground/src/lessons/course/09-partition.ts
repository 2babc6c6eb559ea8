import { all, client, member, prints, sent, separated, upToDate, znode } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

const minority = ['zk4', 'zk5'];
const majority = ['zk1', 'zk2', 'zk3'];

/** A leader in the minority, a discarded write, and a stale read. */
export const partitionLesson: Lesson = {
  introduction: {
    en: 'A *partition* splits the network while all members keep running. Can the two sides end up with different data? alice uses the leader zk5, bob uses zk1, and carol zk2.',
    zh: '*网络分区*把网络一分为二，而所有成员都还在运行。两边的数据会不会各走各的？alice 连接 Leader zk5，bob 连接 zk1，carol 连接 zk2。',
  },
  scenario: ensemble(5, [
    shell('alice', 5),
    shell('bob', 1),
    shell('carol', 2),
    command('bob', 'create /light red'),
  ]),
  view: { panel: 'log', showsClients: true },
  steps: [
    {
      task: {
        en: 'Drag a line that separates zk4 and zk5 from the other members.',
        zh: '拖出一条线，把 zk4、zk5 与其他成员隔开。',
      },
      actions: [{ type: 'partition', a: minority, b: majority }],
      until: [separated(minority, majority)],
      result: {
        en: 'No member has noticed yet. zk5 still calls itself the leader.',
        zh: '还没有成员察觉，zk5 仍以 Leader 自居。',
      },
    },
    {
      task: {
        en: 'Read on the small side.',
        zh: '在少数派一侧读取。',
      },
      actions: [command('alice', 'get /light')],
      until: [prints('alice', 'red')],
      result: {
        en: 'The read works: a member answers from its own copy, without asking the others.',
        zh: '读取成功：成员直接用本地副本回答，不询问其他成员。',
      },
    },
    {
      task: {
        en: 'Write on the small side.',
        zh: '在少数派一侧写入。',
      },
      actions: [command('alice', 'set /light blue')],
      until: [sent({ type: 'ACK', from: 'zk4', to: 'zk5' })],
      result: {
        en: 'The write stays hollow: 2 disks of 5 are too few to commit it.',
        zh: '写入一直是空心的：5 个成员只有 2 个落盘，无法提交。',
      },
    },
    {
      task: {
        en: 'Wait until both sides notice the silence.',
        zh: '等待两边发现对方失联。',
      },
      actions: [],
      until: [
        all(
          member('zk3', { role: 'leading' }),
          upToDate(3),
          member('zk5', { role: 'looking' }),
          client('alice', { connection: 'disconnected' }),
          client('bob', { connection: 'connected' }),
        ),
      ],
      result: {
        en: 'The large side has elected zk3. zk5 has stepped down and closed its connections, so alice never gets a confirmation.',
        zh: '多数派选出了 zk3。zk5 已经退位并断开连接，alice 始终没有得到确认。',
      },
    },
    {
      task: {
        en: 'Write and read on the large side.',
        zh: '在多数派一侧写入并读取。',
      },
      actions: [command('bob', 'set /light green'), command('bob', 'get /light')],
      until: [prints('bob', 'green')],
      result: {
        en: 'Three of five can commit. Only one side of a partition can have a majority.',
        zh: '5 个中有 3 个，可以提交。无论怎样分区，最多只有一边能过半。',
      },
    },
    {
      task: {
        en: 'Choose *Heal all*. Will `blue` or `green` survive?',
        zh: '点击*全部修复*。留下的会是 `blue` 还是 `green`？',
      },
      actions: [{ type: 'heal' }],
      until: [
        all(
          upToDate(5),
          znode('/light', { data: 'green' }),
          client('carol', { connection: 'connected' }),
        ),
      ],
      result: {
        en: 'All five have `green`. zk4 and zk5 have discarded `blue`. No promise is broken, because that write was never confirmed.',
        zh: '五个成员都是 `green`。zk4 和 zk5 丢弃了 `blue`。这不违背任何承诺，因为那次写入从未得到确认。',
      },
    },
    {
      task: {
        en: 'Reads promise less than writes. *Slow down* the link between zk3 and zk2, then write.',
        zh: '读取的保证比写入弱。给 zk3 与 zk2 之间的链路*减速*，然后写入。',
      },
      actions: [
        { type: 'slow', a: 'zk3', b: 'zk2', delayMs: 500 },
        command('bob', 'set /light yellow'),
      ],
      until: [
        ({ links }) => links.some(({ to, delayMs }) => to === 'zk2' && delayMs > 0),
        sent({ to: 'bob', operation: 'setData' }),
      ],
      result: {
        en: '`yellow` is committed, but it is still on its way to zk2.',
        zh: '`yellow` 已经提交，但还在去往 zk2 的路上。',
      },
    },
    {
      task: {
        en: 'Read at zk2.',
        zh: '从 zk2 读取。',
      },
      actions: [command('carol', 'get /light')],
      until: [prints('carol', 'green')],
      result: {
        en: 'carol gets the old value, `green`. A read can be *stale*.',
        zh: 'carol 读到的是旧值 `green`。读取的结果可能*滞后*。',
      },
    },
    {
      task: {
        en: 'Read again, after a `sync`.',
        zh: '先执行 `sync`，再读一次。',
      },
      actions: [command('carol', 'sync /light'), command('carol', 'get /light')],
      until: [sent({ from: 'carol', type: 'sync' }), prints('carol', 'yellow')],
      result: {
        en: '`sync` has waited until zk2 caught up with the leader. Now carol reads `yellow`.',
        zh: '`sync` 会等到 zk2 追上 Leader。现在 carol 读到了 `yellow`。',
      },
    },
  ],
  insight: {
    en: 'Two leaders can never both commit.',
    zh: '绝不会有两个 Leader 同时提交。',
  },
  quiz: {
    question: {
      en: 'Six members split into three and three. Which side can write?',
      zh: '六个成员被分成三个和三个，哪一边能写入？',
    },
    answer: {
      en: 'Neither: a majority of six is four. Six members tolerate no more failures than five, so ensembles usually have an odd size.',
      zh: '都不能：6 个成员过半需要 4 个。6 个成员的容错能力与 5 个相同，所以集群规模通常是奇数。',
    },
  },
  javaNote: {
    en: 'An idle Java leader answers `sync` at once, so a leader that is cut off can still return old data. Meerkat first checks that it has a majority. A Meerkat server that loses its leader also waits up to two seconds (`electionHoldMs`) before it closes connections, and answers nothing meanwhile.',
    zh: 'Java 版的 Leader 空闲时会立即回答 `sync`，因此被隔离的 Leader 仍可能返回旧数据。Meerkat 会先确认自己仍有过半支持。此外，真实的 Meerkat 服务器失去 Leader 后会先等待最多两秒（`electionHoldMs`）再断开连接，期间不作任何响应。',
  },
};
