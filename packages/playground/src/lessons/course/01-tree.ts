import { all, not, prints, sent, upToDate, znode } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** Persistent, sequential and ephemeral znodes. */
export const treeLesson: Lesson = {
  introduction: {
    en: 'ZooKeeper keeps the few facts that many programs must agree on. Three servers, the *members* of an *ensemble*, each hold a copy of one tree. Its nodes are called *znodes*.',
    zh: 'ZooKeeper 保存多个程序必须达成一致的少量数据。这里的三台服务器是同一个*集群*的*成员*，各自保存同一棵树的副本。树上的节点叫作 *znode*。',
  },
  scenario: ensemble(3, [shell('zkCli', 1)]),
  view: { panel: 'tree', showsClients: true },
  steps: [
    {
      task: {
        en: 'Type this into the shell to create a znode. Time stops after each step, so there is no hurry.',
        zh: '在命令行中输入下面的命令，创建一个节点。每完成一步，时间都会暂停，不必着急。',
      },
      actions: [command('zkCli', 'create /app shop')],
      until: [znode('/app'), prints('zkCli', 'Created')],
      result: {
        en: '`/app` is in the tree. It is *persistent*: it stays until a client deletes it. The messages that you saw copied it to all members; lesson 7 explains them.',
        zh: '`/app` 出现在树上。它是*持久节点*：只要不删除，就一直存在。刚才那些消息把它复制到了所有成员，第 7 课会详细讲解。',
      },
    },
    {
      task: {
        en: 'Give it a child.',
        zh: '给它添加一个子节点。',
      },
      actions: [command('zkCli', 'create /app/db 10.0.0.7')],
      until: [prints('zkCli', 'Created /app/')],
      result: {
        en: '`/app` now has data, like a file, and a child, like a folder. The whole tree is in memory, so a znode holds at most about 1 MB.',
        zh: '`/app` 既像文件一样有数据，又像目录一样有子节点。整棵树都在内存中，所以一个节点最多存约 1 MB。',
      },
    },
    {
      task: {
        en: 'Ask for the same name twice, with `-s`.',
        zh: '加上 `-s`，用同一个名字创建两次。',
      },
      actions: [
        command('zkCli', 'create -s /app/job- a'),
        command('zkCli', 'create -s /app/job- b'),
      ],
      until: [
        prints('zkCli', 'Created /app/job-0'),
        sent({ type: 'reply' }),
        prints('zkCli', 'Created /app/job-0'),
      ],
      result: {
        en: 'These znodes are *sequential*: ZooKeeper appends a rising number, so their names are unique and show their order.',
        zh: '它们是*顺序节点*：ZooKeeper 在名字后追加递增的序号，名字不会重复，还能看出先后。',
      },
    },
    {
      task: {
        en: 'Create one more, with `-e`.',
        zh: '加上 `-e`，再创建一个。',
      },
      actions: [command('zkCli', 'create -e /app/online yes')],
      until: [znode('/app/online', { kind: 'ephemeral' }), prints('zkCli', 'Created')],
      result: {
        en: 'This znode is *ephemeral*: it belongs to the session of this client.',
        zh: '这是*临时节点*：它属于这个客户端的会话。',
      },
    },
    {
      task: {
        en: 'End the session, and watch the tree.',
        zh: '结束会话，留意数据树。',
      },
      actions: [command('zkCli', 'close')],
      until: [all(znode('/app'), not(znode('/app/online')), upToDate(3))],
      result: {
        en: 'The ephemeral znode is gone, and all others remain. Programs use this to tell each other that they are alive.',
        zh: '临时节点消失了，其他节点都还在。程序正是用这种方式告诉彼此“我还活着”。',
      },
    },
  ],
  insight: {
    en: 'A znode is a file and a folder in one, for facts, not for files.',
    zh: 'znode 既是文件又是目录，只存少量关键数据。',
  },
  javaNote: {
    en: 'No difference. These commands also work in `zkCli.sh`.',
    zh: '没有区别。这些命令同样适用于 `zkCli.sh`。',
  },
};
