import { zxidText } from '../../recording/names.ts';
import type { Report } from '../../recording/states.ts';
import { t } from './language.ts';

/** The titles of the programs, by the name that `addClient` uses. */
export function programTitles(): Readonly<Record<string, string>> {
  return {
    shell: t('Shell', '命令行'),
    lock: t('Lock', '分布式锁'),
    election: t('Election', '主备选举'),
    producer: t('Queue producer', '队列生产者'),
    consumer: t('Queue consumer', '队列消费者'),
    discovery: t('Service discovery', '服务发现'),
    configuration: t('Configuration', '配置中心'),
    naming: t('Naming', '命名服务'),
  };
}

/** The title of a resource that programs use. */
export function resourceTitle(name: string): string {
  return name === 'storage' ? t(name, '存储') : name;
}

/** A few words on the state of a program or resource; null for a report that is not drawn. */
export function describeReport({ code, values = {} }: Report): ReportText | null {
  const value = String(values.value);
  const token = zxidText(Number(values.token));
  const texts: Readonly<Record<string, ReportText>> = {
    waiting: { tone: 'neutral', text: t('waits for the lock', '等待锁') },
    holding: { tone: 'ok', text: t(`lock, token ${token}`, `持锁，令牌 ${token}`) },
    accepted: { tone: 'ok', text: t(`token ${token} accepted`, `令牌 ${token} 已接受`) },
    refused: { tone: 'critical', text: t(`token ${token} refused`, `令牌 ${token} 被拒绝`) },
    active: { tone: 'ok', text: t('active', '主用') },
    standby: { tone: 'neutral', text: t('standby', '备用') },
    produced: { tone: 'info', text: t(`put ${value}`, `放入 ${value}`) },
    consuming: { tone: 'ok', text: t(`took ${value}`, `取出 ${value}`) },
    idle: { tone: 'neutral', text: t('waits for an item', '等待任务') },
    discovered: { tone: 'info', text: t(`sees ${value}`, `发现 ${value}`) },
    configured: { tone: 'info', text: value },
    unconfigured: { tone: 'neutral', text: t('waits for /config', '等待 /config') },
    named: { tone: 'info', text: t(`id ${value}`, `编号 ${value}`) },
  };
  return texts[code] ?? null;
}

interface ReportText {
  readonly text: string;
  readonly tone: 'ok' | 'info' | 'neutral' | 'critical';
}
