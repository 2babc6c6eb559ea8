import type { ClusterMember, MemberState, Slowness, StopAdvice } from '../schemas/members.ts';
import type { Language } from './language.ts';
import { countText, latencyText } from './quantities.ts';
import { elapsedText, paragraph } from './wording.ts';

/** An answer about a member, for a cell of a table and in full. */
export interface MemberAnswer {
  readonly short: string;
  readonly sentence: string;
}

/** Answers "Can I stop this member now?". */
export function stopText(
  { name, stop, state }: Pick<ClusterMember, 'name' | 'stop'> & { readonly state?: MemberState },
  language: Language,
): MemberAnswer {
  if (state === 'unreachable' && stop.safe) {
    return {
      en: {
        short: 'out already',
        sentence: `${name} does not answer. The quorum does not need it.`,
      },
      zh: { short: '已无响应', sentence: `${name} 没有响应。法定人数不需要它。` },
    }[language];
  }
  if (stop.hasUnusableFiles === true) {
    const why = unusableText(name, language);
    return {
      en: { short: 'no, unusable TLS files', sentence: `Do not stop ${name}. ${why}` },
      zh: { short: '不可以，TLS 文件不可用', sentence: `请勿停止 ${name}。${why}` },
    }[language];
  }
  if (stop.hasExpired === true) {
    const { why, remedy } = expiredText(stop.missing, stop.isRenewed === true, language);
    return {
      en: {
        short: 'no, expired certificate',
        sentence: `Do not stop ${name}: it could not join again, because ${why}. ${remedy}`,
      },
      zh: {
        short: '不可以，证书过期',
        sentence: `请勿停止 ${name}：${why}，它将无法重新加入。${remedy}`,
      },
    }[language];
  }
  const texts = language === 'zh' ? chineseStopTexts : englishStopTexts;
  const [short, sentence] = texts(name, namesText(stop.missing, language))[
    stop.obstacle ?? stop.reason
  ];
  return { short, sentence };
}

/**
 * Says in English which certificates forbid a handover; null if none does. A handover ends all
 * links, and restarts no member, so every voter needs a valid certificate in use.
 */
export function handoverRefusal(members: readonly ClusterMember[]): Refusal | null {
  const expired = members.filter((each) => each.voter && isServing(each.state) && each.usesExpired);
  if (expired.length === 0) return null;
  const names = expired.map(({ name }) => name);
  const isRenewed = expired.every(({ hasRenewedFiles }) => hasRenewedFiles);
  return expiredText(names, isRenewed, 'en');
}

interface Refusal {
  /** A clause. */
  readonly why: string;
  readonly remedy: string;
}

function expiredText(members: readonly string[], isRenewed: boolean, language: Language): Refusal {
  const names = namesText(members, language);
  return {
    en: {
      why: `a certificate of ${names} has expired, or is about to`,
      remedy: isRenewed
        ? `With sslQuorumReloadCertFiles=false, only a restart loads the renewed files: restart ${names} first. If no permit is granted for that, restart the services without one. Clients then wait until a quorum has restarted.`
        : 'Renew the certificates first.',
    },
    zh: {
      why: `${names} 的证书已过期或即将过期`,
      remedy: isRenewed
        ? `sslQuorumReloadCertFiles=false 时，只有重启才会加载续期后的文件：请先重启 ${names}。如果无法获得许可，请直接重启服务，客户端需等待法定人数的成员重启完毕。`
        : '请先续期证书。',
    },
  }[language];
}

/** Says how the TLS files of a member differ from those in use; null if they do not. */
export function tlsFilesText(
  { name, hasUnusableFiles, hasRenewedFiles }: ClusterMember,
  language: Language,
): string | null {
  if (hasUnusableFiles === true) return unusableText(name, language);
  if (hasRenewedFiles !== true) return null;
  return {
    en: `${name} loads its renewed certificate only at a restart.`,
    zh: `${name} 只有重启后才会加载续期的证书。`,
  }[language];
}

function unusableText(name: string, language: Language): string {
  return {
    en: `The TLS files of ${name} are damaged, missing or not valid yet, so it would not serve after a restart. Read its log, and correct them.`,
    zh: `${name} 的 TLS 文件已损坏、缺失或尚未生效，重启后将无法提供服务。请查看其日志并修正这些文件。`,
  }[language];
}

type StopTexts = Record<
  StopAdvice['reason'] | NonNullable<StopAdvice['obstacle']>,
  readonly [string, string]
>;

function englishStopTexts(name: string, missing: string): StopTexts {
  const yes = `${name} can be stopped`;
  const no = `Do not stop ${name}`;
  const remedy = missing === '' ? 'Add a voter first.' : `Bring ${missing} back first.`;
  return {
    quorumRemains: ['yes', `${yes}: the other voters are a quorum.`],
    causesElection: ['yes, changes the leader', `${yes}. It leads, so another voter takes over.`],
    noVote: ['yes', `${yes}: it has no vote.`],
    notServing: ['yes', `${yes}: it does not serve.`],
    onlyMember: ['no, no other member', `${no}: there is no other member.`],
    quorumNeedsIt: ['no, the quorum needs it', `${no}: the quorum needs it. ${remedy}`],
    permit: [
      `no, ${missing} restarts`,
      `${no}: ${missing} has the permit to restart. Wait until it serves again.`,
    ],
    permitNotStored: ['no, ask again', `${no}: its permit could not be stored. Ask again.`],
    lastObserver: [
      'no, the last observer',
      `${no}: no other observer serves its clients. ${missing === '' ? 'Add one' : `Bring ${missing} back`} first.`,
    ],
    noQuorum: ['no, a quorum needs it', `${no}: a quorum needs it to form.`],
    noEvidence: [
      'no, cannot check',
      `${no}: the state of ${missing} cannot be checked from here. Ask the leader if it runs Meerkat, or run \`meerkat doctor\`.`,
    ],
  };
}

function chineseStopTexts(name: string, missing: string): StopTexts {
  const yes = `可以停止 ${name}`;
  const no = `请勿停止 ${name}`;
  const remedy = missing === '' ? '请先增加投票成员。' : `请先恢复 ${missing}。`;
  return {
    quorumRemains: ['可以', `${yes}：其余投票成员仍满足法定人数。`],
    causesElection: ['可以，会更换领导者', `${yes}。它是领导者，停止后由其他投票成员接替。`],
    noVote: ['可以', `${yes}：它不参与投票。`],
    notServing: ['可以', `${yes}：它当前未提供服务。`],
    onlyMember: ['不可以，没有其他成员', `${no}：没有其他成员。`],
    quorumNeedsIt: ['不可以，将失去法定人数', `${no}：集群将失去法定人数。${remedy}`],
    permit: [`不可以，${missing} 正在重启`, `${no}：${missing} 持有重启许可，请等待它恢复服务。`],
    permitNotStored: ['不可以，请重试', `${no}：无法保存其重启许可，请重试。`],
    lastObserver: [
      '不可以，最后一个观察者',
      `${no}：没有其他观察者为其客户端提供服务。${missing === '' ? '请先增加观察者' : `请先恢复 ${missing}`}。`,
    ],
    noQuorum: ['不可以，选举需要它', `${no}：需要它才能达到法定人数。`],
    noEvidence: [
      '不可以，无法确认',
      `${no}：无法从此处确认 ${missing} 的状态。如果领导者运行 Meerkat，请向它查询；否则请运行 \`meerkat doctor\`。`,
    ],
  };
}

/** Says for how long a member has waited for its disk; null if no sync is overdue. */
export function overdueText(
  { name, syncOverdueMs }: Pick<ClusterMember, 'name' | 'syncOverdueMs'>,
  language: Language,
): MemberAnswer | null {
  if (syncOverdueMs === undefined) return null;
  const time = elapsedText(syncOverdueMs, language);
  return {
    en: {
      short: `disk hangs for ${time}`,
      sentence: `${name} has waited for its disk for ${time}.`,
    },
    zh: { short: `磁盘已挂起 ${time}`, sentence: `${name} 已等待磁盘 ${time}。` },
  }[language];
}

/** Says how far a member's synchronisation has come; null if there is none. */
export function syncText(
  { name, sync }: Pick<ClusterMember, 'name' | 'sync'>,
  language: Language,
): string | null {
  if (sync === undefined) return null;
  const { znodes, share, zxid, transactionsLeft } = sync;
  if (znodes === undefined) {
    const left = transactionsLeft && countText(transactionsLeft);
    return {
      en: `${name} receives transactions: it is at ${zxid}${left ? `, with ${left} to go` : ''}.`,
      zh: `${name} 正在接收事务：已到 ${zxid}${left ? `，还剩 ${left} 个` : ''}。`,
    }[language];
  }
  const percent = Math.floor(100 * (share ?? 0));
  return {
    en: `${name} receives a snapshot: ${countText(znodes)} znodes so far${share ? ` (${percent} %)` : ''}.`,
    zh: `${name} 正在接收快照：已收到 ${countText(znodes)} 个 znode${share ? `（${percent}%）` : ''}。`,
  }[language];
}

/** Warns of the members with `acceptLossAutomatically`; null if there is none. */
export function acceptsLossText(
  members: readonly Pick<ClusterMember, 'name' | 'acceptsLoss'>[],
  language: Language,
): string | null {
  const accepting = members.filter(({ acceptsLoss }) => acceptsLoss).map(({ name }) => name);
  if (accepting.length === 0) return null;
  const names = namesText(accepting, language);
  return {
    en: `Acknowledged writes can be lost: acceptLossAutomatically is set on ${names}. Remove it unless you can throw the data away.`,
    zh: `已确认的写入可能丢失：${names} 设置了 acceptLossAutomatically。除非数据可以丢弃，否则请移除该设置。`,
  }[language];
}

/** Says which members have left events out of their audit logs; null if none has. */
export function droppedAuditText(
  members: readonly Pick<ClusterMember, 'name' | 'droppedAuditEvents'>[],
  language: Language,
): string | null {
  const lacking = members.filter(({ droppedAuditEvents = 0 }) => droppedAuditEvents > 0);
  if (lacking.length === 0) return null;
  const names = namesText(
    lacking.map(({ name }) => name),
    language,
  );
  const count = countText(lacking.reduce((sum, each) => sum + (each.droppedAuditEvents ?? 0), 0));
  return {
    en: `Events are missing in the audit log of ${names}: ${count} since the start. Its lines eventsDropped mark the gaps. Check its disk, and look for a flood of refused clients.`,
    zh: `${names} 的审计日志自启动以来缺少 ${count} 个事件，缺口以 eventsDropped 行标出。请检查其磁盘，并查看是否有大量被拒绝的客户端。`,
  }[language];
}

/** Whether a member acknowledges late, or is far behind. */
export function isSlow({ slow, isBehind }: ClusterMember): boolean {
  return slow !== null || isBehind === true;
}

/** Says how far a member is behind; null if that is normal. */
export function behindText(member: ClusterMember, language: Language): string | null {
  if (member.isBehind !== true) return null;
  const lag = countText(member.lagTransactions ?? 0);
  return {
    en: `${member.name} is ${lag} transactions behind: check its disk and its link to the leader.`,
    zh: `${member.name} 落后 ${lag} 个事务：请检查其磁盘及其与领导者的连接。`,
  }[language];
}

/** Says how slow a member is, and why; null if it is not slow. */
export function slowText(
  { name, slow, busyRatio }: Pick<ClusterMember, 'name' | 'slow' | 'busyRatio'>,
  language: Language,
): MemberAnswer | null {
  if (slow === null) return null;
  const late = latencyText(slow.lateMs);
  const isStarved = slow.cause === 'load' && busyRatio !== null && busyRatio < overloadedRatioMin;
  const cause = (isStarved ? starvedCause : causes[slow.cause])[language];
  return {
    en: {
      short: `acknowledges ${late} late`,
      sentence: `${name} acknowledges ${late} later than ${slow.comparedWith}. ${cause}`,
    },
    zh: {
      short: `确认慢 ${late}`,
      sentence: `${name} 的确认比 ${slow.comparedWith} 慢 ${late}。${cause}`,
    },
  }[language];
}

/** The share of its time from which a member is busy enough to be called overloaded. */
const overloadedRatioMin = 0.5;

const starvedCause = {
  en: 'It is not busy, but gets the processor late: look for other load on its machine.',
  zh: '它并不繁忙，但未能及时分到 CPU：请检查该机器上的其他负载。',
};

/** Says what to do about slow disks; null if no member has one. */
export function slowDiskRemedy(
  members: readonly Pick<ClusterMember, 'name' | 'slow'>[],
  language: Language,
): string | null {
  const slow = members.flatMap(({ name, slow }) => (slow?.cause === 'disk' ? name : []));
  if (slow.length === 0) return null;
  const names = namesText(slow, language);
  return {
    en: `Give dataLogDir a fast disk of its own on ${names}.`,
    zh: `请在 ${names} 上为 dataLogDir 提供独立的快速磁盘。`,
  }[language];
}

const causes: Record<Slowness['cause'], Record<Language, string>> = {
  disk: { en: 'Its disk is slow, not the network.', zh: '原因是磁盘慢，而非网络。' },
  load: {
    en: 'It is overloaded, or gets too little processor time.',
    zh: '它负载过高，或分到的 CPU 时间不足。',
  },
  network: { en: 'The network to it is slow, not its disk.', zh: '原因是网络慢，而非磁盘。' },
  loadOrNetwork: {
    en: 'The cause is its load or the network, not its disk.',
    zh: '原因是负载或网络，而非磁盘。',
  },
};

/** The word for the state of a member. */
export function stateText(state: MemberState, language: Language): string {
  return language === 'zh' ? chineseStates[state] : state;
}

const chineseStates: Record<MemberState, string> = {
  standalone: '单机',
  leader: '领导者',
  follower: '跟随者',
  observer: '观察者',
  'read-only': '只读',
  looking: '寻找领导者',
  recovering: '恢复中',
  stopping: '停止中',
  stalled: '停滞',
  unreachable: '无法连接',
  unknown: '未知',
};

/** Whether a member in this state serves reads and writes. */
export function isServing(state: MemberState): boolean {
  return ['standalone', 'leader', 'follower', 'observer'].includes(state);
}

/** Explains why a member does not serve, or not yet in its role; else null. */
export function memberHint(
  member: ClusterMember,
  nowMs: number,
  language: Language,
): string | null {
  const { id, name, state, isJoining, wait = null } = member;
  if (isJoining === true) {
    return {
      en: `${name} is being added. ${isServing(state) ? 'If' : 'Run meerkat set-up on its machine, and if'} "meerkat member add" or "replace" no longer waits for it, repeat that command.`,
      zh: `正在添加 ${name}。${isServing(state) ? '' : '请在该机器上运行 meerkat set-up；'}如果 meerkat member add 或 replace 已不再等待，请重新运行该命令。`,
    }[language];
  }
  if (state === 'unreachable') return absenceText(member, nowMs, language);
  const hints: Partial<Record<MemberState, Record<Language, string>>> = {
    'read-only': { en: `${name} serves only reads.`, zh: `${name} 仅提供读服务。` },
    looking: { en: `${name} has not joined a leader.`, zh: `${name} 尚未加入领导者。` },
    recovering: { en: `${name} loads its data.`, zh: `${name} 正在加载数据。` },
    stopping: { en: `${name} is stopping.`, zh: `${name} 正在停止。` },
    stalled: { en: `${name} does not keep up.`, zh: `${name} 未能跟上集群。` },
    unknown: {
      en: `${name} runs ZooKeeper, and server.${id} has no client address without TLS. \`meerkat doctor\` asks it with your certificate.`,
      zh: `${name} 运行的是 ZooKeeper，且 server.${id} 没有非 TLS 的客户端地址。\`meerkat doctor\` 可用你的证书查询它。`,
    },
  };
  const hint = hints[state]?.[language];
  return hint === undefined ? null : paragraph([hint, wait], language);
}

/** Only its own machine knows why a member has ended or hangs. */
function absenceText({ name, absence }: ClusterMember, nowMs: number, language: Language): string {
  const diagnosis = {
    refused: {
      en: `${name} is not running, or still loads its data: it refuses connections.`,
      zh: `${name} 未在运行，或仍在加载数据：它拒绝连接。`,
    },
    silent: {
      en: `${name} does not answer, not even with a refusal: its process hangs, or its machine is down or cut off.`,
      zh: `${name} 没有响应，也未拒绝连接：其进程已挂起，或其机器已宕机或网络不通。`,
    },
    handshake: {
      en: `The handshake with ${name} fails: ${absence?.reason}.`,
      zh: `与 ${name} 握手失败：${absence?.reason}。`,
    },
    unknown: { en: `${name} does not answer.`, zh: `${name} 没有响应。` },
  }[absence?.cause ?? 'unknown'];
  const age = absence?.lostMs === undefined ? null : elapsedText(nowMs - absence.lostMs, language);
  const since = { en: `The leader lost it ${age} ago.`, zh: `领导者在 ${age}前与它失去联系。` };
  // Without backticks, the command line does not add the options of the reader's machine.
  const remedy = {
    en: 'Run meerkat doctor on its machine, or read its log.',
    zh: '请在该机器上运行 meerkat doctor，或查看其日志。',
  };
  return paragraph([diagnosis[language], age && since[language], remedy[language]], language);
}

/** The headings of the table of members. */
export function memberColumns(language: Language): readonly string[] {
  return {
    en: [
      'ID',
      'Host',
      'Role',
      'Version',
      'Behind',
      'Latency',
      'Connections',
      'Outstanding',
      'Stop now?',
    ],
    zh: ['ID', '主机', '角色', '版本', '落后', '延迟', '连接数', '待处理', '现在能停止吗？'],
  }[language];
}

/** A row of the table of members, in the order of {@link memberColumns}. */
export function memberCells(member: ClusterMember, language: Language): readonly string[] {
  const cell = (value: number | null, format: (value: number) => string): string =>
    value === null ? '-' : format(value);
  const unit = { en: 'txn', zh: '个事务' }[language];
  return [
    member.id,
    member.address ?? member.host,
    stateText(member.state, language),
    member.version ?? '-',
    cell(member.lagTransactions, (lag) => `${countText(lag)} ${unit}`),
    cell(member.latencyMs, latencyText),
    cell(member.connections, countText),
    cell(member.outstanding, countText),
    stopText(member, language).short,
  ];
}

/** Joins names with "and", or with "or". */
export function namesText(
  names: readonly string[],
  language: Language,
  word: 'and' | 'or' = 'and',
): string {
  if (names.length < 2) return names.join('');
  const last = { en: word, zh: word === 'and' ? '和' : '或' }[language];
  return `${names.slice(0, -1).join(language === 'zh' ? '、' : ', ')} ${last} ${names.at(-1)}`;
}
