import { all, prints, reports } from '../conditions.ts';
import type { Lesson } from '../lesson.ts';
import { command, ensemble, program, shell, stopped } from '../set-up.ts';

/** Three applications of a znode and a watch. */
export const patternsLesson: Lesson = {
  introduction: {
    en: 'A small shop runs on this ensemble. web1 and web2 share a setting, job needs a unique id, and pay1 and pay2 must know which of them are alive.',
    zh: '一个小型商城运行在这个集群上。web1 和 web2 共用一项配置，job 需要唯一的编号，pay1 和 pay2 需要知道彼此是否在线。',
  },
  scenario: ensemble(
    3,
    [shell('zkCli', 3), command('zkCli', 'create /config pool=10')],
    [
      program('web1', 1, 'configuration'),
      program('web2', 2, 'configuration'),
      ...stopped(program('job', 3, 'naming')),
      program('pay1', 1, 'discovery'),
      program('pay2', 2, 'discovery'),
    ],
  ),
  view: { panel: 'tree', showsClients: false },
  steps: [
    {
      task: {
        en: 'Change the setting.',
        zh: '修改配置。',
      },
      actions: [command('zkCli', 'set /config pool=40')],
      until: [
        all(reports('web1', 'configured', 'pool=40'), reports('web2', 'configured', 'pool=40')),
      ],
      result: {
        en: '*Configuration*: both clients watch `/config`. They got an event and read the new value, without a restart.',
        zh: '*配置中心*：两个客户端都在监听 `/config`，收到事件后读取新值，无需重启。',
      },
    },
    {
      task: {
        en: '*Start* job, which claims an id.',
        zh: '*启动* job，让它申领编号。',
      },
      actions: [{ type: 'start', node: 'job' }],
      until: [reports('job', 'named')],
      result: {
        en: 'job has created the ephemeral znode `/ids/1`, and watches it to learn if it loses the id.',
        zh: 'job 创建了临时节点 `/ids/1`，并监听它，以便在失去编号时得知。',
      },
    },
    {
      task: {
        en: 'Try to claim the same id.',
        zh: '试着申领同一个编号。',
      },
      actions: [command('zkCli', 'create -e /ids/1 me')],
      until: [prints('zkCli', 'already exists')],
      result: {
        en: '*Naming*: a path can exist only once, so a name has only one owner.',
        zh: '*命名服务*：同一路径只能存在一个，所以一个名字只有一个主人。',
      },
    },
    {
      task: {
        en: '*Kill* pay2, and watch the list at pay1.',
        zh: '*终止* pay2，留意 pay1 看到的列表。',
      },
      actions: [{ type: 'kill', node: 'pay2' }],
      until: [reports('pay1', 'discovered', 'pay1')],
      result: {
        en: '*Discovery*: each instance has an ephemeral znode below `/services`. pay2 stayed in the list until its session expired, so callers must still expect a dead address.',
        zh: '*服务发现*：每个实例在 `/services` 下都有一个临时节点。pay2 直到会话过期才离开列表，所以调用方仍要能应对失效的地址。',
      },
    },
    {
      task: {
        en: '*Start* pay2 again.',
        zh: '重新*启动* pay2。',
      },
      actions: [{ type: 'start', node: 'pay2' }],
      until: [reports('pay1', 'discovered', 'pay1, pay2')],
      result: {
        en: 'pay1 watches the children of `/services`, and sees the new instance at once.',
        zh: 'pay1 监听着 `/services` 的子节点，立刻发现了新实例。',
      },
    },
  ],
  insight: {
    en: 'Three patterns, one idea: a znode and a watch.',
    zh: '三种用法，一个原理：节点加监听。',
  },
  javaNote: {
    en: 'No difference: these patterns are code in the client. In Java, Curator has `CuratorCache` and `ServiceDiscovery` for them.',
    zh: '没有区别：这些用法都在客户端实现。Java 中可以使用 Curator 的 `CuratorCache` 和 `ServiceDiscovery`。',
  },
};
