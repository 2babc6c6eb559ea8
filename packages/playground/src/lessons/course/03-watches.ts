import { prints, reports, watches, znode } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** A watch fires once, and carries no data. */
export const watchesLesson: Lesson = {
  introduction: {
    en: 'alice wants to know when `/light` changes, without asking again and again. A *watch* makes her member tell her.',
    zh: 'alice 想知道 `/light` 何时变化，又不想反复查询。注册一个*监听*，她连接的成员就会主动通知她。',
  },
  scenario: ensemble(3, [
    shell('alice', 1),
    shell('bob', 2),
    command('alice', 'create /light red'),
  ]),
  view: { panel: 'tree', showsClients: true },
  steps: [
    {
      task: {
        en: 'Read the znode with `-w`, which sets a watch.',
        zh: '加上 `-w` 读取节点，同时注册监听。',
      },
      actions: [command('alice', 'get -w /light')],
      until: [watches('alice', '/light'), prints('alice', 'red')],
      result: {
        en: 'alice has read `red`, and zk1 remembers her watch.',
        zh: 'alice 读到了 `red`，zk1 记下了她的监听。',
      },
    },
    {
      task: {
        en: 'Change the data as bob.',
        zh: '让 bob 修改数据。',
      },
      actions: [command('bob', 'set /light yellow')],
      until: [prints('alice', 'NodeDataChanged')],
      result: {
        en: 'zk1 has sent alice the event NodeDataChanged. It names the path, but not the new data.',
        zh: 'zk1 给 alice 发送了 NodeDataChanged 事件。事件里有路径，却没有新数据。',
      },
    },
    {
      task: {
        en: 'Change it again. Does alice hear of it?',
        zh: '再改一次。alice 还会收到通知吗？',
      },
      actions: [command('bob', 'set /light green')],
      until: [znode('/light', { data: 'green' }), reports('bob', 'prompt')],
      result: {
        en: 'No event this time: the first one has used up the watch.',
        zh: '这次没有事件：监听触发一次之后就失效了。',
      },
    },
    {
      task: {
        en: 'Read again, with a new watch.',
        zh: '重新读取，并再次注册监听。',
      },
      actions: [command('alice', 'get -w /light')],
      until: [prints('alice', 'green'), watches('alice', '/light')],
      result: {
        en: 'alice reads `green`, and never saw `yellow`. She can skip values, but she cannot miss the latest one, because reading and watching are one operation.',
        zh: 'alice 读到了 `green`，从未见过 `yellow`。中间值可能被跳过，但最新值不会错过，因为读取和注册监听是同一个操作。',
      },
    },
  ],
  insight: {
    en: 'A watch says “something changed”, once; read again to learn what.',
    zh: '监听只通知一次“有变化”，内容要重新读取。',
  },
  javaNote: {
    en: 'No difference. Since version 3.6, `addWatch` sets a watch that fires repeatedly; it works here too.',
    zh: '没有区别。从 3.6 版起，`addWatch` 可以注册反复触发的监听，这里同样支持。',
  },
};
