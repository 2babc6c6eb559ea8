import type { ApplicationLayout, Contender, Lock, LockList } from '../schemas/locks.ts';
import type { Language } from './language.ts';
import { counted, elapsedText, paragraph, type Wording } from './wording.ts';

type LockFacts = Omit<Lock, 'explanation'>;

/** Names the holder of a lock, the time at which it got it, and the queue, in a paragraph. */
export function explainLock(lock: LockFacts, nowMs: number, wording: Wording): string {
  const { language } = wording;
  const waiting = waitingText(lock, nowMs, language);
  const queue =
    lock.waiterCount === 0
      ? { en: 'No client waits.', zh: '没有客户端在等待。' }
      : { en: `Waiting: ${waiting}.`, zh: `等待者：${waiting}。` };
  const holder = holderSentence(lock, nowMs, wording);
  // The standbys of some applications only watch, and the tree does not show them.
  const isQueueKnown = lock.waiterCount > 0 || !isApplication(lock.layout);
  return paragraph(
    [holder, isQueueKnown ? queue[language] : null, ...lockWarnings(lock, language)],
    language,
  );
}

/** Returns a sentence for each fact about a lock that needs attention. */
export function lockWarnings(lock: LockFacts, language: Language): string[] {
  const warnings: Record<Language, string>[] = [];
  if (lock.layout === 'mixed') {
    warnings.push({
      en: 'Curator and kazoo name their znodes differently, so two clients may both act as the holder.',
      zh: 'Curator 与 kazoo 的节点命名不同，可能有两个客户端同时认为自己持有锁。',
    });
  }
  const gone = lock.holders.find(({ state }) => state === 'disconnected');
  if (gone !== undefined) {
    warnings.push({
      en: `The holder's session ${gone.session} has no connection. It loses the lock if it expires.`,
      zh: `持有者的会话 ${gone.session} 当前没有连接，过期后将失去锁。`,
    });
  }
  const writer = lock.holders.find(({ mode }) => mode === 'write');
  const isOwnRead = ({ mode, session }: Contender) =>
    mode === 'read' && session === writer?.session;
  if (lock.layout === 'curator' && lock.waiters.some(isOwnRead)) {
    warnings.push({
      en: "A reader has the writer's session. Curator lets it read now if it is the same thread.",
      zh: '有一个读者与写者属于同一会话。如果是同一线程，Curator 允许它立即读取。',
    });
  }
  return warnings.map((warning) => warning[language]);
}

/** Returns the headline of a list of locks. */
export function locksSummary(
  { total, withWaiters }: Pick<LockList, 'total' | 'withWaiters'>,
  language: Language,
): string {
  if (total === 0) {
    return {
      en: 'No locks. A lock appears here when a client takes one with Curator, kazoo or Meerkat.',
      zh: '没有锁。客户端通过 Curator、kazoo 或 Meerkat 获取锁后，会显示在这里。',
    }[language];
  }
  if (language === 'zh') return `共 ${total} 把锁，其中 ${withWaiters} 把有等待者。`;
  return `${counted(total, 'lock')}, ${withWaiters === 0 ? 'none' : withWaiters} with waiters.`;
}

/** Returns `Curator mutex`, `Kafka controller` and the like. */
export function lockKindText(lock: Pick<Lock, 'kind' | 'layout'>, language: Language): string {
  if (isApplication(lock.layout)) return leaderTitles[lock.layout][language];
  const layout = { curator: 'Curator', kazoo: 'kazoo', mixed: 'Curator+kazoo' }[lock.layout];
  const zh = { mutex: '互斥锁', 'read-write': '读写锁', semaphore: '信号量', election: '选举' };
  return `${layout} ${language === 'en' ? lock.kind : zh[lock.kind]}`;
}

/**
 * Returns `10.0.3.7 (jobs)`. The label is the client's own claim, so it never replaces the address
 * or, if that is not known, the session id.
 */
export function contenderText({ address, session, label, users }: Contender): string {
  const name = (label === address ? null : label) ?? users[0];
  return `${address ?? session}${name === undefined ? '' : ` (${name})`}`;
}

/** Returns the first holder, and the number of the others. */
export function holdersText({ holders, holderCount }: LockFacts, language: Language): string {
  const [first] = holders;
  if (first === undefined) return { en: 'none', zh: '无' }[language];
  if (holderCount === 1) return contenderText(first);
  const more = { en: `and ${holderCount - 1} more`, zh: `等 ${holderCount} 个` }[language];
  return `${contenderText(first)} ${more}`;
}

/** Returns `14:02:11, 9 min`, or `14:02:11 or later` if only the start of its wait is known. */
export function sinceText(contender: Contender, nowMs: number, wording: Wording): string {
  const { language } = wording;
  const time = wording.time(contender.sinceMs);
  if (!contender.isSinceExact) return { en: `${time} or later`, zh: `${time} 或更晚` }[language];
  const elapsed = elapsedText(nowMs - contender.sinceMs, language);
  return { en: `${time}, ${elapsed}`, zh: `${time}，${elapsed}` }[language];
}

/** Returns `3, the first for 8 min`. */
export function waitingText(lock: LockFacts, nowMs: number, language: Language): string {
  const { waiters, waiterCount } = lock;
  if (waiters[0] === undefined) return '0';
  const elapsed = elapsedText(nowMs - waiters[0].sinceMs, language);
  if (language === 'zh') return `${waiterCount} 个，最久已等待 ${elapsed}`;
  return `${waiterCount}, ${waiterCount === 1 ? '' : 'the first '}for ${elapsed}`;
}

function holderSentence(lock: LockFacts, nowMs: number, wording: Wording): string {
  const { language } = wording;
  const { path, holders, holderCount } = lock;
  if (holders[0] === undefined) {
    return { en: `No client holds ${path}.`, zh: `没有客户端持有 ${path}。` }[language];
  }
  const names = holdersText(lock, language);
  const { sinceMs, isSinceExact } = holders[0];
  const since = isSinceExact
    ? `${wording.time(sinceMs)} (${elapsedText(nowMs - sinceMs, language)})`
    : sinceText(holders[0], nowMs, wording);
  if (isApplication(lock.layout)) {
    const { en, zh } = leaderTitles[lock.layout];
    return {
      en: `${names} has been the ${en} at ${path} since ${since}.`,
      zh: `${path} 的 ${zh}：${names}，始于 ${since}。`,
    }[language];
  }
  const isElection = lock.kind === 'election';
  if (language === 'zh') {
    const role = isElection ? '领导者' : '持有者';
    return `${path} 的${role}是 ${names}，${holderCount === 1 ? '' : '第一个'}始于 ${since}。`;
  }
  if (holderCount > 1) return `${names} hold ${path}, the first since ${since}.`;
  return `${names} has ${isElection ? 'led' : 'held'} ${path} since ${since}.`;
}

function isApplication(layout: Lock['layout']): layout is ApplicationLayout {
  return layout in leaderTitles;
}

const leaderTitles: Record<ApplicationLayout, Record<Language, string>> = {
  kafka: { en: 'Kafka controller', zh: 'Kafka 控制器' },
  hbase: { en: 'HBase master', zh: 'HBase Master' },
  solr: { en: 'Solr overseer', zh: 'Solr Overseer' },
  hdfs: { en: 'HDFS active name node', zh: 'HDFS 活动 NameNode' },
  hadoop: { en: 'Hadoop active node', zh: 'Hadoop 活动节点' },
};
