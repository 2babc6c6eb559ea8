import { prints, reports, sent, written, znode } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, shell } from '../set-up.ts';

/** Versions, and a conflict between two writers. */
export const statLesson: Lesson = {
  introduction: {
    en: 'Ten items are in stock, and alice and bob each sell one. If both read 10 and write 9, a sale is lost. The *Stat*, the record of changes that every znode has, prevents this.',
    zh: '库存有 10 件，alice 和 bob 各卖出一件。如果两人都读到 10 再写入 9，就少记了一笔。每个节点都带有记录变更的 *Stat*，可以避免这种错误。',
  },
  scenario: ensemble(3, [shell('alice', 1), shell('bob', 2), command('alice', 'create /stock 10')]),
  view: { panel: 'stat', path: '/stock', showsClients: true },
  steps: [
    {
      task: {
        en: 'Read the stock and its Stat as alice.',
        zh: '让 alice 读取库存和它的 Stat。',
      },
      actions: [command('alice', 'get -s /stock')],
      until: [prints('alice', 'numChildren')],
      result: {
        en: 'alice sees 10 at `version` 0. The shell calls this field `dataVersion`.',
        zh: 'alice 读到 10，`version` 是 0。命令行把这个字段叫作 `dataVersion`。',
      },
    },
    {
      task: {
        en: 'bob is faster. `-v 0` means: write only if the version is still 0.',
        zh: 'bob 抢先一步。`-v 0` 表示：仅当版本仍为 0 时才写入。',
      },
      actions: [command('bob', 'set -v 0 /stock 9')],
      until: [written('/stock', 1), reports('bob', 'prompt')],
      result: {
        en: '`version` is now 1. Every write gets a serial number, its *zxid*; `mzxid` names the last write to this data.',
        zh: '`version` 变成了 1。每次写入都有一个流水号，叫作 *zxid*；`mzxid` 就是最后修改这份数据的那次写入。',
      },
    },
    {
      task: {
        en: 'Now alice writes, with the version that she has read.',
        zh: '现在 alice 带着她读到的旧版本写入。',
      },
      actions: [command('alice', 'set -v 0 /stock 9')],
      until: [sent({ to: 'alice', error: 'BADVERSION' }), prints('alice', '/stock')],
      result: {
        en: 'The reply is BADVERSION, and the znode is unchanged. alice knows that another writer came first.',
        zh: '响应是 BADVERSION，节点没有变化。alice 由此得知有人先改过了。',
      },
    },
    {
      task: {
        en: 'Read again, and retry with the new version.',
        zh: '重新读取，用新版本重试。',
      },
      actions: [command('alice', 'get -s /stock'), command('alice', 'set -v 1 /stock 8')],
      until: [znode('/stock', { data: '8' }), reports('alice', 'prompt')],
      result: {
        en: 'The stock is 8. Both sales count, and neither client held a lock.',
        zh: '库存是 8。两笔都记上了，而且谁都没有加锁。',
      },
    },
    {
      task: {
        en: 'Add a child, and see which fields light up.',
        zh: '添加一个子节点，看看哪些字段亮起。',
      },
      actions: [command('alice', 'create /stock/returns 0')],
      until: [znode('/stock', { numChildren: 1 }), reports('alice', 'prompt')],
      result: {
        en: '`cversion` and `pzxid` follow the list of children. `version` and `mzxid` follow only the data, so they are unchanged.',
        zh: '`cversion` 和 `pzxid` 跟踪子节点列表；`version` 和 `mzxid` 只跟踪数据，所以没有变。',
      },
    },
  ],
  insight: {
    en: 'The version lets two writers notice each other without a lock.',
    zh: '版本号让并发写入者无需加锁就能发现冲突。',
  },
  javaNote: {
    en: 'No difference. The Java client reports BADVERSION as a `BadVersionException`.',
    zh: '没有区别。Java 客户端收到 BADVERSION 时会抛出 `BadVersionException`。',
  },
};
