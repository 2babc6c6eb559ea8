import { all, client, watches } from '../conditions.ts';
import type { Condition, Lesson } from '../lesson.ts';
import { ensemble, program, stopped } from '../set-up.ts';

function storageAnswers(name: string, code: string): Condition {
  return (_, event) =>
    event.kind === 'resource' && event.client === name && event.report.code === code;
}

/** The queue of a lock, and fencing against a paused holder. */
export const lockLesson: Lesson = {
  introduction: {
    en: 'Only one client at a time may write to a storage outside ZooKeeper. Each creates an ephemeral, sequential znode below `/lock`, and the lowest number holds the lock. At present, that is alice.',
    zh: 'ZooKeeper 之外有一个存储，同一时刻只允许一个客户端写入。每个客户端在 `/lock` 下创建临时顺序节点，序号最小者持有锁。现在持锁的是 alice。',
  },
  scenario: {
    ...ensemble(3, [
      program('alice', 3, 'lock', 'keep'),
      ...stopped(program('bob', 1, 'lock', 'keep')),
      ...stopped(program('carol', 2, 'lock', 'keep')),
    ]),
    // After the first write to the storage.
    startMs: 2000,
  },
  view: { panel: 'tree', showsClients: false },
  steps: [
    {
      task: {
        en: 'Select bob, and *Start* him.',
        zh: '选中 bob，*启动*他。',
      },
      actions: [{ type: 'start', node: 'bob' }],
      until: [watches('bob', '/lock/')],
      result: {
        en: 'bob has the second number. He watches the znode of alice, and waits.',
        zh: 'bob 排在第二。他监听 alice 的节点，开始等待。',
      },
    },
    {
      task: {
        en: '*Start* carol.',
        zh: '*启动* carol。',
      },
      actions: [{ type: 'start', node: 'carol' }],
      until: [watches('carol', '/lock/')],
      result: {
        en: 'carol waits only for the znode before hers, that of bob. A release therefore wakes one client, not the whole queue.',
        zh: 'carol 只等待排在她前面的 bob 的节点。这样释放锁时只会唤醒一个客户端，避免了羊群效应。',
      },
    },
    {
      task: {
        en: '*Kill* alice while she holds the lock.',
        zh: '在 alice 持锁时*终止*她。',
      },
      actions: [{ type: 'kill', node: 'alice' }],
      until: [storageAnswers('bob', 'accepted')],
      result: {
        en: 'Her znode has expired with her session, and bob was next. With each write he sends a *fencing token*: the zxid that created his znode.',
        zh: '她的节点随会话过期而消失，轮到了 bob。他每次写入都带上*令牌*（fencing token），即创建他那个节点的 zxid。',
      },
    },
    {
      task: {
        en: '*Pause* bob, as a long garbage collection would.',
        zh: '*暂停* bob，模拟一次漫长的垃圾回收。',
      },
      actions: [{ type: 'pause', node: 'bob' }],
      until: [all(client('bob', { status: 'paused' }), storageAnswers('carol', 'accepted'))],
      result: {
        en: 'His session has expired, and carol writes with a higher token. But bob has noticed nothing: two clients believe that they hold the lock.',
        zh: '他的会话过期了，carol 带着更大的令牌开始写入。但 bob 毫不知情：两个客户端都以为自己持有锁。',
      },
    },
    {
      task: {
        en: '*Resume* bob. He was just about to write.',
        zh: '*恢复* bob。他暂停前正准备写入。',
      },
      actions: [{ type: 'resume', node: 'bob' }],
      until: [storageAnswers('bob', 'refused')],
      result: {
        en: 'The storage has seen a higher token, and refuses his. The lock alone could not have stopped this write.',
        zh: '存储已经见过更大的令牌，于是拒绝了他。单靠锁是拦不住这次写入的。',
      },
    },
  ],
  insight: {
    en: 'Order makes the lock fair; the fencing token makes it safe.',
    zh: '顺序保证公平，fencing token 保证安全。',
  },
  javaNote: {
    en: 'Curator’s `InterProcessMutex` uses the same znodes, but returns no token. Use the `czxid` of the lock’s znode.',
    zh: 'Curator 的 `InterProcessMutex` 使用相同的节点结构，但不返回令牌，可以用锁节点的 `czxid` 代替。',
  },
};
