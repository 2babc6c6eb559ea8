import { all, client, not, prints, upToDate, znode } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** A session survives a lost connection, but not its timeout. */
export const sessionsLesson: Lesson = {
  introduction: {
    en: 'A client keeps its *session* alive with pings. The ring at the client shows the time that is left: 10 seconds after each ping. This client knows only zk1; real ones also try the other members.',
    zh: '客户端靠心跳维持*会话*。客户端上的圆环表示剩余时间，每次心跳后回到 10 秒。这个客户端只知道 zk1；实际的客户端还会尝试其他成员。',
  },
  scenario: ensemble(3, [shell('zkCli', 1)]),
  view: { panel: 'tree', showsClients: true },
  steps: [
    {
      task: {
        en: 'Create an ephemeral znode.',
        zh: '创建一个临时节点。',
      },
      actions: [command('zkCli', 'create -e /online yes')],
      until: [znode('/online', { kind: 'ephemeral' }), prints('zkCli', 'Created')],
      result: {
        en: '`/online` will live exactly as long as the session.',
        zh: '`/online` 将与这个会话同生共死。',
      },
    },
    {
      task: {
        en: 'Select the link between zkCli and zk1, and *Cut* it. Watch the ring.',
        zh: '选中 zkCli 与 zk1 之间的链路，*切断*它，留意圆环。',
      },
      actions: [{ type: 'cut', a: 'zkCli', b: 'zk1' }],
      until: [all(client('zkCli', { connection: 'disconnected' }), znode('/online'))],
      result: {
        en: 'After two thirds of the timeout, the client has dropped the silent connection. Its session and `/online` still exist.',
        zh: '超时时间过去三分之二后，客户端放弃了这条没有回音的连接。但会话和 `/online` 都还在。',
      },
    },
    {
      task: {
        en: '*Heal* the link before the ring is empty.',
        zh: '在圆环耗尽之前*修复*链路。',
      },
      actions: [{ type: 'restore', a: 'zkCli', b: 'zk1' }],
      until: [all(client('zkCli', { connection: 'connected' }), znode('/online'))],
      result: {
        en: 'A new connection continues the same session. Other clients would have noticed nothing.',
        zh: '新的连接延续了原来的会话，其他客户端不会有任何察觉。',
      },
    },
    {
      task: {
        en: '*Cut* the link again, and let the ring run out.',
        zh: '再次*切断*链路，这次等到圆环耗尽。',
      },
      actions: [{ type: 'cut', a: 'zkCli', b: 'zk1' }],
      until: [(_, { kind }) => kind === 'sessionExpired', all(not(znode('/online')), upToDate(3))],
      result: {
        en: 'The leader has ended the session and deleted `/online`. The client still runs, but ZooKeeper cannot tell a silent client from a dead one.',
        zh: 'Leader 结束了会话，并删除了 `/online`。客户端其实还在运行，但 ZooKeeper 无法区分失联和宕机。',
      },
    },
  ],
  insight: {
    en: 'A lost connection is not a lost session; only the timeout ends it.',
    zh: '断开连接不等于会话结束，超时才算。',
  },
  javaNote: {
    en: 'If the server itself is paused, Java counts the pause against every session. Meerkat extends the sessions instead.',
    zh: '如果服务器自身发生停顿，Java 版会把这段时间计入每个会话的超时；Meerkat 则会相应地延长会话。',
  },
};
