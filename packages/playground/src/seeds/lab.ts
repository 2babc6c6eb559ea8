import type { SeedOptions } from './seed-run.ts';

/**
 * The experiments of the fault lab. After a change of the engine or the simulator, a fault may need
 * another seed: `npm run simulate -- --plain --fault NAME` lists those that fail.
 */
export const experiments: readonly Experiment[] = [
  {
    fault: 'commit-on-minority',
    seed: 1,
    title: { en: 'One ack is enough', zh: '一个 ACK 就够了' },
    change: {
      en: 'The leader commits a write as soon as one member has it on disk. Why wait for a majority?',
      zh: '只要有一个成员落盘，Leader 就提交写入。何必等待过半成员？',
    },
    promise: {
      en: 'committed transactions are durable on a quorum',
      zh: '已提交的事务已在过半成员上落盘',
    },
    harm: {
      en: 'If that one member fails now, the others can elect a leader without the write. Yet the client is told that it is safe.',
      zh: '如果这个成员此时宕机，其余成员可能选出没有这次写入的 Leader，而客户端却以为写入已经安全。',
    },
    culprit: 'COMMIT',
  },
  {
    fault: 'ack-before-fsync',
    seed: 2,
    title: { en: 'Acknowledge before fsync', zh: '先 ACK，后落盘' },
    change: {
      en: 'A follower acknowledges a proposal while its disk is still writing it. That saves a few milliseconds.',
      zh: '提案还在写盘，Follower 就先确认。这样能省下几毫秒。',
    },
    promise: {
      en: 'an acknowledged transaction is durable',
      zh: '已确认的事务已经落盘',
    },
    harm: {
      en: 'The ACK is a lie: the change is not in the log of its sender yet. A power cut now can erase a committed write.',
      zh: '这个 ACK 在说谎：发送方的日志里还没有这次变更。此时断电，已提交的写入就可能丢失。',
    },
    culprit: 'ACK',
  },
  {
    fault: 'stale-leader-serves',
    seed: 4,
    title: { en: 'Once a leader, always a leader', zh: 'Leader 永不退位' },
    change: {
      en: 'A leader keeps its role although it no longer hears from a majority.',
      zh: '即使再也收不到过半成员的消息，Leader 仍然不放弃自己的角色。',
    },
    promise: { en: 'an isolated member stops serving', zh: '被隔离的成员会停止服务' },
    harm: {
      en: 'It can commit nothing, but it still answers reads. Its clients see ever older data, and have no reason to move to the majority.',
      zh: '它无法提交任何写入，却仍在响应读请求。它的客户端读到的数据越来越旧，也没有理由转向多数派。',
    },
  },
  {
    fault: 'version-not-checked',
    seed: 4,
    title: { en: 'Any version will do', zh: '不检查版本号' },
    change: {
      en: 'setData succeeds even if the client expects another version of the znode.',
      zh: '即使 znode 的版本号与客户端预期的不同，setData 也会成功。',
    },
    promise: {
      en: 'the result of a write follows from the previous state',
      zh: '写入的结果由之前的状态决定',
    },
    harm: {
      en: 'The write should fail with BADVERSION (-103). Instead, a client overwrites a value that it has never read.',
      zh: '这次写入本应以 BADVERSION（-103）失败，结果客户端覆盖了自己从未读过的值。',
    },
    culprit: 'PROPOSAL',
  },
  {
    fault: 'parent-not-told',
    seed: 3,
    title: { en: 'Delete in silence', zh: '悄悄删除' },
    change: {
      en: 'Deleting a znode does not fire the watches on the children of its parent.',
      zh: '删除 znode 时，不触发父节点上的子节点监听。',
    },
    promise: { en: 'no watch is lost', zh: '监听不会丢失' },
    harm: {
      en: 'Here a message is missing: NodeChildrenChanged. A client that watches a list of services keeps calling a dead one.',
      zh: '这里少了一条消息：NodeChildrenChanged。监听服务列表的客户端会继续调用已经下线的服务。',
    },
  },
  {
    fault: 'learners-pings-unheard',
    seed: 1,
    title: { en: 'Ignore reported heartbeats', zh: '忽略转报的心跳' },
    change: {
      en: 'Followers tell the leader which of their clients are alive. The leader does not listen.',
      zh: 'Follower 会向 Leader 报告哪些客户端还活着，但 Leader 不予理会。',
    },
    promise: {
      en: 'a session does not expire while its client is active',
      zh: '客户端活跃时，会话不会过期',
    },
    harm: {
      en: 'Only the leader expires sessions. A healthy client of a follower loses its ephemeral znodes, and its locks with them.',
      zh: '只有 Leader 能让会话过期。连在 Follower 上的健康客户端会失去临时节点，锁也随之丢失。',
    },
  },
];

/** A deliberate fault, with a seed that finds it and an explanation for beginners. */
export interface Experiment {
  readonly fault: string;
  readonly seed: number;
  readonly title: Text;
  /** How the faulty engine differs. */
  readonly change: Text;
  /** The English text is the rule of the checker. */
  readonly promise: Text;
  /** The consequence for users. */
  readonly harm: Text;
  /** The type of the message that breaks the promise, if a message does. */
  readonly culprit?: string;
}

/** The options that run an experiment. */
export function optionsOf({ seed, fault }: Experiment): SeedOptions {
  return { seed, plain: true, fault };
}

type Text = Readonly<Record<'en' | 'zh', string>>;
