/** Sentences about the costs of clients, and about the rules for them. */
import type { Cost, CostKind } from '../schemas/costs.ts';
import type { LaxMember, Rule } from '../schemas/rules.ts';
import type { Session } from '../schemas/sessions.ts';
import type { Language } from './language.ts';
import { bytesText, countText } from './quantities.ts';
import { elapsedText } from './wording.ts';

/** The field of each kind of cost. */
export const costFields = {
  requests: 'requestsPerSecond',
  time: 'timeMsPerSecond',
  bytes: 'bytesPerSecond',
  waits: 'waitMsPerSecond',
  'new-sessions': 'newSessionsPerSecond',
  sessions: 'sessions',
  watches: 'watches',
  ephemerals: 'ephemerals',
  unread: 'unreadBytes',
} as const satisfies Record<CostKind, keyof Cost>;

/** Formats a share: `0.3 %`, `42 %`. */
export function percentText(share: number): string {
  return `${share < 0.1 ? (100 * share).toFixed(1) : countText(100 * share)} %`;
}

/** Says what a client costs most: `3.6 MB/s`. A load that rounds to 0 has no cause. */
export function causeText(cost: Cost, language: Language): string {
  if (cost.load < 0.0005) return '-';
  const value = cost[costFields[cost.cause as CostKind] ?? 'requestsPerSecond'];
  const [count, bytes, time] = [countText(value), bytesText(value), percentText(value / 1000)];
  const texts: Record<string, Record<Language, string>> = {
    time: { en: `${time} of a thread`, zh: `占用线程 ${time}` },
    bytes: { en: `${bytes}/s`, zh: `${bytes}/s` },
    waits: { en: 'more than its share', zh: '超出其应得份额' },
    'new-sessions': { en: `${count} new sessions/s`, zh: `每秒新建 ${count} 个会话` },
    sessions: { en: value === 1 ? '1 session' : `${count} sessions`, zh: `${count} 个会话` },
    watches: { en: `${count} watches`, zh: `${count} 个监听` },
    ephemerals: { en: `${count} ephemerals`, zh: `${count} 个临时节点` },
    unread: { en: `${bytes} unread`, zh: `${bytes} 未读取` },
  };
  return (texts[cost.cause] ?? { en: `${count} requests/s`, zh: `每秒 ${count} 个请求` })[language];
}

/** Names a client that takes enough to slow others down. */
export function busyClientText(cost: Cost, language: Language): string {
  const [requests, bytes] = [countText(cost.requestsPerSecond), bytesText(cost.bytesPerSecond)];
  const cause = ['requests', 'bytes'].includes(cost.cause) ? '' : causeText(cost, language);
  return {
    en: `${cost.name} is a heavy client: ${requests} requests/s, ${bytes}/s${cause && `, ${cause}`}. If others suffer, see \`meerkat top\` and \`meerkat rules\`.`,
    zh: `${cost.name} 是高负载客户端：每秒 ${requests} 个请求，${bytes}/s${cause && `，${cause}`}。如影响其他客户端，请使用 meerkat top 和 meerkat rules。`,
  }[language];
}

/** Names the members whose clients are missing in the rates. */
export function unmeasuredText(names: readonly string[], language: Language): string {
  return {
    en: `The rates lack the clients of ${names.join(', ')}: no answer, or ZooKeeper.`,
    zh: `速率不包含 ${names.join('、')} 的客户端：未响应，或运行的是 ZooKeeper。`,
  }[language];
}

/** Says what a rule does to its client. */
export function ruleText(rule: Rule, nowMs: number, language: Language): string {
  const { untilMs, requestsPerSecond, bytesPerSecond, write = [], read = [] } = rule;
  const parts: Record<Language, string>[] = [];
  if (rule.kind === 'block') {
    const span = untilMs === undefined ? null : elapsedText(Math.max(0, untilMs - nowMs), language);
    if (span === null) parts.push({ en: 'until the rule is removed', zh: '直到规则被删除' });
    else parts.push({ en: `for another ${span}`, zh: `还剩 ${span}` });
  }
  if (requestsPerSecond !== undefined) {
    const count = countText(requestsPerSecond);
    parts.push({ en: `${count} requests/s`, zh: `每秒 ${count} 个请求` });
  }
  if (bytesPerSecond !== undefined) {
    parts.push({ en: `${bytesText(bytesPerSecond)}/s`, zh: `${bytesText(bytesPerSecond)}/s` });
  }
  if (write.length > 0)
    parts.push({ en: `writes ${write.join(' ')}`, zh: `可写 ${write.join(' ')}` });
  if (read.length > 0) parts.push({ en: `reads ${read.join(' ')}`, zh: `可读 ${read.join(' ')}` });
  if (parts.length === 0) parts.push({ en: 'no subtree', zh: '无可用子树' });
  return parts.map((part) => part[language]).join({ en: ', ', zh: '，' }[language]);
}

/** Says how a rule slows a session down: `300 requests/s, waits 98 % of the time`. */
export function sessionLimitText(
  { waitMsPerSecond, ...rates }: NonNullable<Session['limit']>,
  language: Language,
): string {
  const limit = ruleText({ kind: 'limit', client: '', ...rates }, 0, language);
  if (waitMsPerSecond === 0) return limit;
  const share = percentText(Math.min(1, waitMsPerSecond / 1000));
  return { en: `${limit}, waits ${share} of the time`, zh: `${limit}，${share} 的时间在等待` }[
    language
  ];
}

/** Says why the rules do not hold for the clients of a member. */
export function laxMemberText({ name, reason }: LaxMember, language: Language): string {
  return {
    unsupported: {
      en: `${name} cannot enforce rules: it runs ZooKeeper. Upgrade it, or keep clients away from it.`,
      zh: `${name} 无法执行规则：它运行的是 ZooKeeper。请升级它，或不要让客户端连接它。`,
    },
    'no-answer': {
      en: `${name} does not answer. It gets the rules when it joins the leader.`,
      zh: `${name} 未响应。它加入领导者后会获得规则。`,
    },
    behind: {
      en: `${name} does not have the latest rules yet: it is behind the leader.`,
      zh: `${name} 尚未获得最新规则：它落后于领导者。`,
    },
  }[reason][language];
}

/** Says that a list lacks the znodes that the visitor may not see. */
export function hiddenPathsText(language: Language): string {
  return {
    en: 'Znodes that are closed to you are left out. A superuser sees all of them.',
    zh: '未列出你无权查看的 znode。超级用户可以查看全部。',
  }[language];
}
