/** Sentences about the clients that members have refused or disconnected. */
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
  const verb = refusal.requestBytes === undefined ? 'refused' : 'disconnected';
  return {
    en: `Clients were ${verb}: ${cause}.`,
    zh: `有客户端${verb === 'refused' ? '被拒绝' : '被断开'}：${cause}。`,
  }[language];
}

/** Says which client was refused, by which members, how often and why, and what to do. */
export function refusalFinding(refusal: ClientRefusal, language: Language): HealthFinding {
  const { level, members, count, firstAgeMs, lastAgeMs, requestBytes } = refusal;
  const [cause, remedy] = textsOf(refusal, language);
  const [names, number] = [namesText(members, language), countText(count)];
  const [first, last] = [firstAgeMs, lastAgeMs].map((ms) => elapsedText(ms, language));
  const [verb, chineseVerb] = requestBytes === undefined ? ['refused', '拒绝'] : ['closed', '关闭'];
  const text =
    count === 1
      ? {
          en: `${names} ${verb} a connection ${last} ago: ${cause}.`,
          zh: `${names} 在 ${last}前${chineseVerb}了一个连接：${cause}。`,
        }
      : {
          en: `${names} ${verb} ${number} connections in ${first}, the last ${last} ago: ${cause}.`,
          zh: `${names} 在 ${first}内${chineseVerb}了 ${number} 个连接，最近一次在 ${last}前：${cause}。`,
        };
  return { level, text: text[language], remedy, ...(level === 'ok' && { isNote: true }) };
}

type Texts = readonly [cause: string, remedy: string];

function textsOf(refusal: ClientRefusal, language: Language): Texts {
  const { reason, address, max = 0, requestBytes = 0, code } = refusal;
  const client = address ?? { en: 'a client', zh: '某个客户端' }[language];
  const limit = `${reason}=${max}`;
  const byAddress = '`meerkat sessions --by address`';
  const sessions =
    address === null ? byAddress : `\`meerkat sessions --address ${shellWord(address)}\``;
  const leak = (list: string, cause: Record<Language, string>): Record<Language, Texts> => ({
    en: [cause.en, `Look for a leak with ${list}, and raise the limit only if there is none.`],
    zh: [cause.zh, `请用 ${list} 检查是否存在泄漏，确认没有后再调高上限。`],
  });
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
    maxCnxns: leak(byAddress, {
      en: `all clients together have reached ${limit}`,
      zh: `连接总数已达到 ${limit}`,
    }),
    descriptors: leak(byAddress, {
      en: `the limit of open files (ulimit -n) is reached at ${countText(max)} connections`,
      zh: `连接数为 ${countText(max)} 时已达到打开文件数上限（ulimit -n）`,
    }),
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
  return (texts[reason] ?? leak(sessions, ofAddress))[language];
}
