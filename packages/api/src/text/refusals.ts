/** Sentences about the clients, writes and watches that members have refused. */
import { shellWord } from '@meerkat/protocol';
import type { ClientRefusal } from '../schemas/cluster.ts';
import type { HealthFinding } from './findings.ts';
import type { Language } from './language.ts';
import { namesText } from './members.ts';
import { bytesText, countText } from './quantities.ts';
import { elapsedText } from './wording.ts';

/** Names the most frequent refusal that is a warning, for a headline; null if there is none. */
export function refusalAlarm(
  refusals: readonly ClientRefusal[],
  language: Language,
): string | null {
  const refusal = refusals.find(({ level }) => level !== 'ok');
  if (refusal === undefined) return null;
  const [cause] = textsOf(refusal, language);
  const { alarm, chineseAlarm } = wordsOf(refusal);
  return { en: `${alarm}: ${cause}.`, zh: `${chineseAlarm}：${cause}。` }[language];
}

/** Says what was refused, by which members, how often and why, and what to do. */
export function refusalFinding(refusal: ClientRefusal, language: Language): HealthFinding {
  const { level, members, count, firstAgeMs, lastAgeMs } = refusal;
  const [cause, remedy] = textsOf(refusal, language);
  const [names, number] = [namesText(members, language), countText(count)];
  const [first, last] = [firstAgeMs, lastAgeMs].map((ms) => elapsedText(ms, language));
  const { verb, one, many, chineseVerb, chineseNoun } = wordsOf(refusal);
  const text =
    count === 1
      ? {
          en: `${names} ${verb} a ${one} ${last} ago: ${cause}.`,
          zh: `${names} 在 ${last}前${chineseVerb}了一个${chineseNoun}：${cause}。`,
        }
      : {
          en: `${names} ${verb} ${number} ${many} in ${first}, the last ${last} ago: ${cause}.`,
          zh: `${names} 在 ${first}内${chineseVerb}了 ${number} 个${chineseNoun}，最近一次在 ${last}前：${cause}。`,
        };
  return { level, text: text[language], remedy, ...(level === 'ok' && { isNote: true }) };
}

function wordsOf(refusal: ClientRefusal): Words {
  if (refusal.requestBytes !== undefined) return words.closed;
  if (refusal.reason === 'watches') return words.watches;
  return writeTexts(refusal) === undefined ? words.connections : words.writes;
}

type Words = (typeof words)['connections'];

const connections = {
  alarm: 'Clients were refused',
  verb: 'refused',
  one: 'connection',
  many: 'connections',
  chineseAlarm: '有客户端被拒绝',
  chineseVerb: '拒绝',
  chineseNoun: '连接',
};
const words = {
  connections,
  closed: {
    ...connections,
    alarm: 'Clients were disconnected',
    verb: 'closed',
    chineseAlarm: '有客户端被断开',
    chineseVerb: '关闭',
  },
  writes: {
    ...connections,
    alarm: 'Writes were refused',
    one: 'write',
    many: 'writes',
    chineseAlarm: '有写入被拒绝',
    chineseNoun: '写入',
  },
  watches: {
    ...connections,
    alarm: 'Watches were refused',
    one: 'watch',
    many: 'watches',
    chineseAlarm: '有监听被拒绝',
    chineseNoun: '监听',
  },
};

/** The texts of a limit that refuses writes; undefined for any other. */
function writeTexts({ reason, path, max = 0 }: ClientRefusal): Record<Language, Texts> | undefined {
  const limit = `${reason}=${max}`;
  if (reason.endsWith('HardLimit'))
    return {
      en: [
        `${path ?? 'a subtree'} would exceed its hard quota, ${limit}`,
        'Store less there, or raise the quota with setquota in `meerkat shell`.',
      ],
      zh: [
        `${path ?? '某个子树'} 将超出其硬配额 ${limit}`,
        '请减少其中的数据，或在 `meerkat shell` 中用 setquota 调高配额。',
      ],
    };
  if (reason === 'maxEphemeralsPerSession')
    return leak('`meerkat sessions --sort ephemerals`', {
      en: `a session has reached ${limit}`,
      zh: `某个会话已达到 ${limit}`,
    });
  if (!reason.startsWith('tree')) return undefined;
  const size =
    reason === 'treeBytes'
      ? bytesText(max)
      : `${countText(max)} ${reason === 'treeAcls' ? 'ACLs' : 'znodes'}`;
  return {
    en: [`the tree has reached its fixed limit of ${size}`, 'Delete znodes.'],
    zh: [`数据树已达到固定上限 ${size}`, '请删除节点。'],
  };
}

/** @param list the command that shows the clients */
function leak(list: string, cause: Record<Language, string>): Record<Language, Texts> {
  return {
    en: [cause.en, `Look for a leak with ${list}, and raise the limit only if there is none.`],
    zh: [cause.zh, `请用 ${list} 检查是否存在泄漏，确认没有后再调高上限。`],
  };
}

type Texts = readonly [cause: string, remedy: string];

function textsOf(refusal: ClientRefusal, language: Language): Texts {
  const { reason, address, max = 0, requestBytes = 0, code } = refusal;
  const client = address ?? { en: 'a client', zh: '某个客户端' }[language];
  const limit = `${reason}=${max}`;
  const byAddress = '`meerkat sessions --by address`';
  const sessions =
    address === null ? byAddress : `\`meerkat sessions --address ${shellWord(address)}\``;
  const texts: Record<string, Record<Language, Texts>> = {
    'jute.maxbuffer': {
      en: [
        `${client} has sent a request of ${bytesText(requestBytes)}, above ${limit}`,
        'Let that client write less in one request.',
      ],
      zh: [
        `${client} 发送了 ${bytesText(requestBytes)} 的请求，超过 ${limit}`,
        '请让该客户端减少单个请求写入的数据量。',
      ],
    },
    maxClientCnxnsPerId: leak('`meerkat sessions --by user`', {
      en: `the user of ${client} has reached ${limit}`,
      zh: `${client} 的用户已达到 ${limit}`,
    }),
    watches: leak('`meerkat sessions --sort watches`', {
      en: `${client} has no room for more (maxWatchesPerCnxn, maxWatches or the memory)`,
      zh: `${client} 无法再添加监听（maxWatchesPerCnxn、maxWatches 或内存）`,
    }),
    maxCnxns: leak(byAddress, {
      en: `all clients together have reached ${limit}`,
      zh: `连接总数已达到 ${limit}`,
    }),
    descriptors: leak(byAddress, {
      en: `the limit of open files (ulimit -n) is reached at ${countText(max)} connections`,
      zh: `连接数为 ${countText(max)} 时已达到打开文件数上限（ulimit -n）`,
    }),
    blocked: {
      en: [`a rule blocks ${client} or its user`, 'See `meerkat rules`.'],
      zh: [`${client} 或其用户被规则封禁`, '请查看 `meerkat rules`。'],
    },
    certificate: {
      en: [
        `the certificate of ${client} is not accepted (${code})`,
        'If that client is yours, give it a valid one. The log has the subject.',
      ],
      zh: [
        `${client} 的证书未被接受（${code}）`,
        '如果这是你的客户端，请为其提供有效的证书。证书主题见日志。',
      ],
    },
  };
  const ofAddress = { en: `${client} has reached ${limit}`, zh: `${client} 已达到 ${limit}` };
  return (texts[reason] ?? writeTexts(refusal) ?? leak(sessions, ofAddress))[language];
}
