import type { ClusterMember } from '../schemas/members.ts';
import type { HealthFinding } from './findings.ts';
import type { Language } from './language.ts';
import { countText } from './quantities.ts';

/** The load up to which clients keep their sessions when a member stops or fails. */
const supportedLoad = { coresMin: 0.5, tlsClientsPerCore: 10_000 } as const;

/** Returns the cores that a member needs for its TLS clients. */
export function neededCores(tlsClients: number): number {
  return Math.max(supportedLoad.coresMin, tlsClients / supportedLoad.tlsClientsPerCore);
}

/** Returns a warning for each member that is beyond the supported load. */
export function loadFindings(members: readonly Loaded[], language: Language): HealthFinding[] {
  return members.flatMap(({ name, excessLoad }): HealthFinding[] => {
    if (excessLoad === undefined) return [];
    const has = Math.floor(100 * excessLoad.cores) / 100;
    const needs = Math.ceil(neededCores(excessLoad.tlsClients) * 10) / 10;
    const clients = countText(excessLoad.tlsClients);
    const isSmall = needs === supportedLoad.coresMin;
    const text = {
      en: `${name} may use ${has} of the ${needs} cores that ${isSmall ? 'a member needs' : `its ${clients} TLS clients need`}. Clients can lose their sessions when a member stops or fails.`,
      zh: `${name} 可用的 CPU 为 ${has} 核，而${isSmall ? '每个成员' : `其 ${clients} 个 TLS 客户端`}需要 ${needs} 核。有成员停止或故障时，客户端可能丢失会话。`,
    }[language];
    const remedy = { en: 'Give it more processor time.', zh: '请为其分配更多 CPU。' }[language];
    return [{ level: 'warning', text, remedy }];
  });
}

/** The sentence for the headline; null if all members are within the supported load. */
export function loadAlarm(members: readonly Loaded[], language: Language): string | null {
  if (members.every(({ excessLoad }) => excessLoad === undefined)) return null;
  return { en: 'A member is beyond the supported load.', zh: '有成员超出了支持的负载。' }[language];
}

type Loaded = Pick<ClusterMember, 'name' | 'excessLoad'>;
