import type { Cluster, ClusterCertificate } from '../schemas/cluster.ts';
import type { HealthFinding } from './findings.ts';
import type { Language } from './language.ts';
import { namesText } from './members.ts';
import { elapsedText } from './wording.ts';

type Certificates = Pick<Cluster, 'certificates' | 'nowMs'>;

/**
 * Describes the certificates, with one finding for those of the same kind and state. If none of the
 * ensemble's own is due, a finding has the first expiry.
 */
export function certificateFindings(
  { certificates = [], nowMs }: Certificates,
  language: Language,
): HealthFinding[] {
  const own = certificates.filter(({ kind }) => kind !== 'client');
  const groups = new Map<string, Group>();
  for (const each of certificates) {
    if (each.level === 'ok' && each.kind !== 'client') continue;
    const key = `${each.kind} ${each.level} ${each.expiresMs < nowMs}`;
    groups.set(key, [...(groups.get(key) ?? []), each] as Group);
  }
  const findings = [...groups.values()].map((group) => groupFinding(group, nowMs, language));
  const [first] = own;
  if (first === undefined || own.some(({ level }) => level !== 'ok')) return findings;
  const end = endText(first, nowMs, language);
  const text = { en: `The first certificate ${end}.`, zh: `最早到期的证书${end}。` }[language];
  return [...findings, { level: 'ok', text }];
}

/** The short sentence for a headline; null if no certificate is due. */
export function certificateAlarm(
  { certificates = [], nowMs }: Certificates,
  language: Language,
): string | null {
  const first = certificates.find(({ level }) => level !== 'ok');
  if (first === undefined) return null;
  return first.expiresMs < nowMs
    ? { en: 'A certificate has expired.', zh: '有证书已过期。' }[language]
    : { en: 'A certificate expires soon.', zh: '有证书即将到期。' }[language];
}

/** The first to expire comes first. */
type Group = [ClusterCertificate, ...ClusterCertificate[]];

function groupFinding(group: Group, nowMs: number, language: Language): HealthFinding {
  const [first] = group;
  const { kind, level } = first;
  const names = (all: string[]): string => namesText([...new Set(all)], language);
  const members = names(group.map(({ member }) => member));
  const subjects = names(group.flatMap(({ subject }) => subject ?? []));
  const end = endText(first, nowMs, language);
  const pair = (text: string, remedy: string): HealthFinding => ({ level, text, remedy });
  if (kind === 'client') {
    const en = `Connected with a certificate that ${end}${group.length > 1 ? ', or later' : ''}: ${subjects || `clients of ${members}`}.`;
    const zh = `以下已连接用户的证书${group.length > 1 ? '最早' : ''}${end}：${subjects || `${members} 的客户端`}。`;
    return level === 'ok'
      ? {
          en: pair(
            en,
            'That is normal for short-lived certificates, if the client loads new ones.',
          ),
          zh: pair(zh, '如果客户端会加载新证书，这对短期证书是正常的。'),
        }[language]
      : {
          en: pair(
            en,
            'An expired one cannot connect again. Give each such client a new certificate, and restart it.',
          ),
          zh: pair(zh, '证书过期后将无法重新连接。请为这些客户端换发新证书并重启它们。'),
        }[language];
  }
  const effect =
    level === 'critical'
      ? { en: ' New connections are refused.', zh: '新的连接会被拒绝。' }
      : { en: '', zh: '' };
  if (kind === 'authority') {
    return {
      en: pair(
        `The authority ${subjects} of ${members} ${end}.${effect.en}`,
        'Replace it, for example with `meerkat certificates replace-authorities`.',
      ),
      zh: pair(
        `${members} 的证书颁发机构 ${subjects} ${end}。${effect.zh}`,
        '请更换它，例如使用 `meerkat certificates replace-authorities`。',
      ),
    }[language];
  }
  return {
    en: pair(
      `A certificate of ${first.member} ${end}.${effect.en}`,
      `Renew those of ${members} now, for example with \`meerkat certificates renew\`.`,
    ),
    zh: pair(
      `${first.member} 的证书${end}。${effect.zh}`,
      `请立即续期 ${members} 的证书，例如使用 \`meerkat certificates renew\`。`,
    ),
  }[language];
}

function endText({ expiresMs }: ClusterCertificate, nowMs: number, language: Language): string {
  const date = new Date(expiresMs).toISOString().slice(0, 10);
  if (expiresMs < nowMs) return { en: `expired on ${date}`, zh: `已于 ${date} 过期` }[language];
  const span = elapsedText(expiresMs - nowMs, language);
  return { en: `expires on ${date}, in ${span}`, zh: `将于 ${date} 到期，还剩 ${span}` }[language];
}
