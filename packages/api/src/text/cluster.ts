import { shellWord } from '@meerkat/protocol';
import type {
  Cluster,
  ClusterEvent,
  ClusterLimit,
  ClusterQuota,
  HeldConnections,
  HoldEndReason,
  LeaderChange,
  Level,
  MemberMemory,
} from '../schemas/cluster.ts';
import { backupAlarm } from './backup.ts';
import { certificateAlarm, certificateFindings } from './certificates.ts';
import { type HealthFinding, worstLevel } from './findings.ts';
import type { Language } from './language.ts';
import { loadAlarm, loadFindings } from './load.ts';
import {
  behindText,
  isServing,
  isSlow,
  memberHint,
  namesText,
  overdueText,
  slowDiskRemedy,
  slowText,
  syncText,
  tlsFilesText,
} from './members.ts';
import { bytesText, countText, latencyText } from './quantities.ts';
import { refusalAlarm, refusalFinding } from './refusals.ts';
import { counted, elapsedText, paragraph } from './wording.ts';

type Ensemble = Pick<Cluster, 'health' | 'members' | 'certificates' | 'nowMs'>;
type Assessed = Ensemble &
  Partial<Pick<Cluster, 'level' | 'backup' | 'limits' | 'quotas' | 'memory' | 'refusals'>>;

/** The health of an ensemble: one sentence, and further ones with the reasons. */
export function healthText(
  cluster: Ensemble,
  language: Language,
): { headline: string; detail: string } {
  const [headline = '', ...details] = withDisks(
    cluster,
    healthSentences(cluster, language),
    language,
  );
  const { members } = cluster;
  const unusable = members.some(({ hasUnusableFiles }) => hasUnusableFiles)
    ? { en: 'TLS files cannot be used.', zh: '有 TLS 文件不可用。' }[language]
    : null;
  const files = members.map((member) => tlsFilesText(member, language));
  const [alarm = null, remedy = null] = cluster.health.access
    ? accessTexts[cluster.health.access][language]
    : [];
  return {
    headline: paragraph([headline, certificateAlarm(cluster, language), unusable, alarm], language),
    detail: paragraph([...details, ...files, remedy], language),
  };
}

/** The problem, and its remedy. */
const accessTexts = {
  noUsers: {
    en: [
      'Only superusers can use the data.',
      'It has lost its users: run `meerkat folder update`.',
    ],
    zh: ['只有超级用户可以使用数据。', '数据中的用户已丢失，请运行 `meerkat folder update`。'],
  },
  removedMember: {
    en: [
      'A removed member may still have access.',
      'To lock it out, run `meerkat folder update`, and follow its advice.',
    ],
    zh: [
      '已移除的成员可能仍有访问权限。',
      '请运行 `meerkat folder update` 并按其提示操作，以将其拒之门外。',
    ],
  },
  publicPasswords: {
    en: [
      'A client can take the session of another.',
      'Sessions get secret passwords once no member has run ZooKeeper for the longest session timeout, unless publicSessionPasswords is set.',
    ],
    zh: [
      '客户端可以接管其他客户端的会话。',
      '在最长的会话超时时间内没有成员运行 ZooKeeper，且未设置 publicSessionPasswords 时，会话才会获得保密的密码。',
    ],
  },
} as const;

/** The level of the whole answer: the worst of its own and those of its parts. */
export function clusterLevel(cluster: Assessed): Level {
  const { health, backup, refusals = [] } = cluster;
  return worstLevel([cluster, health, backup, ...refusals, ...limitFindings(cluster, 'en')]);
}

/** The health with the level of the whole answer. The headline names all causes of that level. */
export function summaryText(
  cluster: Assessed,
  language: Language,
): { level: Level; headline: string; detail: string } {
  const { health, backup } = cluster;
  const { headline, detail } = healthText(cluster, language);
  const level = clusterLevel(cluster);
  if (health.level === 'critical') return { level, headline, detail };
  const alarms = [
    backup && backup.level !== 'ok' ? backupAlarm(backup, language) : null,
    nearLimitsText(cluster, language),
    loadAlarm(cluster.members, language),
  ];
  const refusals = [
    ...(cluster.quotas ?? []).map((quota) => refusalText(quota, language)),
    refusalAlarm(cluster.refusals ?? [], language),
  ];
  return { level, headline: paragraph([...refusals, headline, ...alarms], language), detail };
}

/** Says which writes a full quota refuses; null if it refuses none. */
function refusalText(quota: ClusterQuota, language: Language): string | null {
  const { kind, isFull, largestSubtree: path } = quota;
  if (!isFull) return null;
  return {
    data: {
      en: `Writes are refused: the data has filled the memory quota${path ? `, and its largest subtree is ${path}` : ''}.`,
      zh: `写入被拒绝：数据已占满内存配额${path ? `，最大的子树是 ${path}` : ''}。`,
    },
    acl: {
      en: 'Writes with new ACLs are refused: the distinct ACLs have filled their memory quota.',
      zh: '带有新 ACL 的写入被拒绝：不同的 ACL 已占满其内存配额。',
    },
  }[kind][language];
}

/** Names the limits that are near. A quota stands for the memory from which it follows. */
function nearLimitsText(cluster: Assessed, language: Language): string | null {
  const isNear = ({ level }: { level: Level }): boolean => level !== 'ok';
  const { limits = [], quotas = [], memory = [] } = cluster;
  const near = [
    ...limits.filter(isNear),
    ...(quotas.some(isNear)
      ? quotas.filter((each) => isNear(each) && !each.isFull)
      : memory.filter(isNear)),
  ];
  const names = namesText(
    [...new Set(near.map(({ kind }) => limitNames[kind][language]))],
    language,
  );
  if (near.length === 0) return null;
  return { en: `A limit is near: ${names}.`, zh: `有资源接近上限：${names}。` }[language];
}

const limitNames = {
  descriptors: { en: 'file descriptors', zh: '文件描述符' },
  disk: { en: 'disk space', zh: '磁盘空间' },
  childList: { en: 'the size of a child list', zh: '子节点列表的大小' },
  epoch: { en: 'the transactions of this epoch', zh: '当前纪元的事务数' },
  data: { en: 'the memory quota', zh: '内存配额' },
  acl: { en: 'the memory quota of the ACLs', zh: 'ACL 的内存配额' },
  memory: { en: 'memory', zh: '内存' },
  heap: { en: 'the heap', zh: '堆' },
} as const;

/** The findings about refused clients, certificates, and the limits that are near. */
export function healthFindings(cluster: Assessed, language: Language): HealthFinding[] {
  const near = limitFindings(cluster, language).filter(({ level }) => level !== 'ok');
  const refused = (cluster.refusals ?? []).map((each) => refusalFinding(each, language));
  return [...refused, ...certificateFindings(cluster, language), ...near];
}

function limitFindings(cluster: Assessed, language: Language): HealthFinding[] {
  const { limits = [], quotas = [], memory = [] } = cluster;
  return [
    ...limits.map((each) => ({
      level: each.level,
      text: limitText(each, language),
      ...(each.kind === 'childList' && { remedy: childListRemedy(each.path, language) }),
    })),
    ...quotas.map((each) => ({
      level: each.level,
      text: quotaText(each, language),
      ...(each.kind === 'data' && { remedy: dataRemedy(each, language) }),
    })),
    ...memory.map((each) => ({ level: each.level, text: memoryText(each, language) })),
    ...loadFindings(cluster.members, language),
  ];
}

function childListRemedy(path: string | null, language: Language): string {
  const command = `\`meerkat shell setquota -n <limit> ${path === null ? '<path>' : shellWord(path)}\``;
  return {
    en: `Java clients cannot list more. If that size is intended, accept it with ${command}.`,
    zh: `Java 客户端无法列出更大的列表。如果这是预期的大小，请用 ${command} 确认。`,
  }[language];
}

function dataRemedy({ largestSubtree: path }: ClusterQuota, language: Language): string {
  return {
    en: `${path ? `The largest subtree is ${path}. ` : ''}Find data to delete with \`meerkat sessions --by subtree\`.`,
    zh: `${path ? `最大的子树是 ${path}。` : ''}请用 \`meerkat sessions --by subtree\` 查找可删除的数据。`,
  }[language];
}

/** Adds the members that wait for their disks. Only a missing leader is more urgent. */
function withDisks(
  { health, members }: Ensemble,
  sentences: string[],
  language: Language,
): string[] {
  const disks = members.flatMap((member) => overdueText(member, language)?.sentence ?? []);
  if (disks.length === 0) return sentences;
  disks.push(
    {
      en: 'A server logs no writes while it waits: check its disk.',
      zh: '服务器在等待期间无法记录写入，请检查其磁盘。',
    }[language],
  );
  if (health.state === 'notServing') return disks;
  return sentences.toSpliced(health.state === 'noLeader' ? 1 : 0, 0, ...disks);
}

function healthSentences(cluster: Ensemble, language: Language): string[] {
  const { health, members } = cluster;
  const hints = members.flatMap(
    (member) => syncText(member, language) ?? memberHint(member, cluster.nowMs, language) ?? [],
  );
  if (health.wait?.seemsUnlisted === true) {
    // It cannot ask the others, so it does not know whether they have a leader.
    const headline = {
      en: `${ownName(members)} does not seem to be part of the ensemble.`,
      zh: `${ownName(members)} 似乎未加入集群。`,
    };
    return [headline[language], health.wait.text];
  }
  if (health.wait?.founding !== undefined) {
    const { awaited, obstacles } = health.wait.founding;
    const [names, them] = [namesText(awaited, language), awaited.length > 1 ? 'them' : 'it'];
    return {
      en: [`This new ensemble waits for ${names}.`, `Run meerkat set-up there, or start ${them}.`],
      zh: [`新集群正在等待 ${names}。`, '请在相应机器上运行 meerkat set-up，或启动服务。'],
    }[language].concat(obstacles || []);
  }
  switch (health.state) {
    case 'standalone':
      return {
        en: ['The server serves.', 'It is standalone: no other member can take over.'],
        zh: ['服务器运行正常。', '当前为单机模式，没有其他成员可以接替。'],
      }[language];
    case 'notServing':
      return [{ en: 'The server does not serve.', zh: '服务器未提供服务。' }[language], ...hints];
    case 'noLeader':
      return noLeaderSentences(cluster, language);
    case 'healthy':
    case 'slow':
    case 'degraded': {
      const wait = health.wait?.text;
      return [
        servingText(cluster, language),
        ...hints,
        wait === undefined || hints.some((hint) => hint.includes(wait)) ? null : wait,
        ...members.flatMap((member) => slowText(member, language)?.sentence ?? []),
        slowDiskRemedy(members, language),
        ...members.flatMap((member) => behindText(member, language) ?? []),
        permitText(cluster, language) ?? spareText(cluster, language),
      ].filter((sentence) => sentence !== null);
    }
  }
}

function servingText({ members }: Ensemble, language: Language): string {
  const all = members.length;
  const serving = members.filter(({ state }) => isServing(state)).length;
  const slow = members.filter(isSlow).map(({ name }) => name);
  const names = namesText(slow, language);
  if (members.some(({ state }) => state === 'unknown')) {
    return {
      en: `At least ${serving} of ${all} members serve.`,
      zh: `${all} 个成员中至少有 ${serving} 个在提供服务。`,
    }[language];
  }
  if (serving < all) {
    return {
      en: `${serving} of ${all} members ${serving === 1 ? 'serves' : 'serve'}.`,
      zh: `${all} 个成员中有 ${serving} 个在提供服务。`,
    }[language];
  }
  if (slow.length > 0) {
    return {
      en: `All ${all} members serve, but ${names} ${slow.length === 1 ? 'is' : 'are'} slow.`,
      zh: `全部 ${all} 个成员都在提供服务，但 ${names} 较慢。`,
    }[language];
  }
  return {
    en: all === 1 ? 'The only member serves.' : `All ${all} members serve.`,
    zh: `全部 ${all} 个成员都在提供服务。`,
  }[language];
}

function permitText({ members }: Ensemble, language: Language): string | null {
  const name = members.find(({ stop }) => stop.hasPermit)?.name;
  if (name === undefined) return null;
  return {
    en: `${name} has the permit to restart: do not stop another member now.`,
    zh: `${name} 持有重启许可：现在请勿停止其他成员。`,
  }[language];
}

function spareText({ health: { spare }, members }: Ensemble, language: Language): string {
  if (spare === 0 && members.some(({ voter, state }) => voter && !isServing(state))) {
    return {
      en: 'Do not stop a voter that serves.',
      zh: '请勿停止正在提供服务的投票成员。',
    }[language];
  }
  if (spare === 0) {
    return { en: 'Do not stop a voter now.', zh: '现在请勿停止任何投票成员。' }[language];
  }
  return {
    en: `${spare === 1 ? 'One member' : `${spare} members`} can be stopped.`,
    zh: `可以停止 ${spare} 个成员。`,
  }[language];
}

function noLeaderSentences(cluster: Ensemble, language: Language): string[] {
  const { voters, votersAnswering, votersNeeded, leaderlessSinceMs } = cluster.health;
  const age =
    leaderlessSinceMs === null ? null : elapsedText(cluster.nowMs - leaderlessSinceMs, language);
  const verb = votersAnswering === 1 ? 'answers' : 'answer';
  const cutOff = cutOffText(cluster, age, language);
  const sentences = {
    en: [
      cutOff ?? (age === null ? 'No leader.' : `No leader for ${age}.`),
      `${votersAnswering} of ${voters} voters ${verb}${votersNeeded === null ? '' : `, ${votersNeeded} are needed`}.`,
    ],
    zh: [
      cutOff ?? (age === null ? '没有领导者。' : `已有 ${age}没有领导者。`),
      `${voters} 个投票成员中有 ${votersAnswering} 个响应${votersNeeded === null ? '' : `，需要 ${votersNeeded} 个`}。`,
    ],
  }[language];
  const syncs = cluster.members.flatMap((member) => syncText(member, language) ?? []);
  const remedy = cluster.health.wait?.text ?? noLeaderRemedy(cluster, language);
  return [...sentences.toSpliced(1, 0, ...syncs), remedy];
}

/** Returns null unless others follow a leader that the answering member has lost. */
function cutOffText({ members }: Ensemble, age: string | null, language: Language): string | null {
  const following = members.filter(({ self, state }) => !self && state === 'follower');
  if (age === null || following.length === 0) return null;
  const names = namesText(
    following.map(({ name }) => name),
    language,
  );
  const own = ownName(members);
  return {
    en: `${own} has reached no leader for ${age}, but ${names} ${following.length === 1 ? 'follows' : 'follow'} one.`,
    zh: `${own} 已有 ${age}无法连接领导者，但 ${names} 正在跟随领导者。`,
  }[language];
}

function noLeaderRemedy({ health, members }: Ensemble, language: Language): string {
  const down = members
    .filter(({ voter, state }) => voter && (state === 'unreachable' || state === 'unknown'))
    .map(({ name }) => name);
  const lacking = (health.votersNeeded ?? health.voters) - health.votersAnswering;
  if (lacking <= 0) {
    return {
      en: 'If the election does not end, check the ports between the members and their logs.',
      zh: '如果选举迟迟不结束，请检查成员之间的端口及其日志。',
    }[language];
  }
  const isChoice = lacking < down.length;
  const all = namesText(down, language, isChoice ? 'or' : 'and');
  const some = { en: `${lacking} of ${all}`, zh: `${all} 中的 ${lacking} 个` }[language];
  const names = isChoice && lacking > 1 ? some : all;
  // A member that is cut off cannot tell that from the end of the others.
  return {
    en: `Start ${names}. If all run, check the network, and ask another member.`,
    zh: `请启动 ${names}。如果已在运行，请检查网络，并询问其他成员。`,
  }[language];
}

/** Says how much of a resource is used. */
export function limitText(limit: ClusterLimit, language: Language): string {
  const { used, max, path } = limit;
  const percent = Math.floor((100 * used) / max);
  const children = countText(limit.children ?? 0);
  return {
    descriptors: {
      en: `${countText(used)} of ${countText(max)} file descriptors are in use.`,
      zh: `已使用 ${countText(used)} 个文件描述符，上限为 ${countText(max)}。`,
    },
    disk: {
      en: `The disk of ${path} is ${percent} % full; ${bytesText(max - used)} are free.`,
      zh: `${path} 所在磁盘已使用 ${percent}%，剩余 ${bytesText(max - used)}。`,
    },
    childList: {
      en: `The child list of ${path ?? 'a znode that you cannot read'} (${children}) takes ${percent} % of jute.maxbuffer.`,
      zh: `${path ?? '某个你无权读取的 znode'} 的子节点列表（${children} 个）占 jute.maxbuffer 的 ${percent}%。`,
    },
    epoch: {
      en: `${countText(max - used)} transactions are left in this epoch; then there is an election.`,
      zh: `当前纪元还可容纳 ${countText(max - used)} 个事务，用尽后将重新选举。`,
    },
  }[limit.kind][language];
}

/** Gives the size of the data beside its quota, and says what happens above it if that is near. */
export function quotaText(
  { kind, level, used, max, isFull }: ClusterQuota,
  language: Language,
): string {
  const [percent, size, quota] = [Math.floor((100 * used) / max), bytesText(used), bytesText(max)];
  const { usage, advice } = {
    data: {
      usage: {
        en: `The data has ${size}, which is ${percent} % of the memory quota of ${quota}.`,
        zh: `数据大小为 ${size}，占内存配额 ${quota} 的 ${percent}%。`,
      },
      advice: {
        en: 'Above it, writes that add data are refused.',
        zh: '超过内存配额后将拒绝增加数据的写入。',
      },
    },
    acl: {
      usage: {
        en: `The distinct ACLs have ${size}, which is ${percent} % of their memory quota of ${quota}.`,
        zh: `不同 ACL 的大小为 ${size}，占其内存配额 ${quota} 的 ${percent}%。`,
      },
      advice: {
        en: 'Above it, new ACLs are refused.',
        zh: '超过内存配额后将拒绝新的 ACL。',
      },
    },
  }[kind];
  return paragraph([usage[language], level === 'ok' || isFull ? null : advice[language]], language);
}

/** Says how much of a member's memory is used, and what to do if it gets short. */
export function memoryText(memory: MemberMemory, language: Language): string {
  const { member, kind, level, used, max } = memory;
  const percent = Math.floor((100 * used) / max);
  const usage = {
    en: `The ${kind} of ${member} is ${percent} % full, of ${bytesText(max)}.`,
    zh: `${member} 的${kind === 'heap' ? '堆' : '内存'}已使用 ${percent}%，上限为 ${bytesText(max)}。`,
  };
  const advice = {
    memory: {
      en: 'Delete znodes, or give it more memory. If it stays full after a deletion, restart it.',
      zh: '请删除 znode，或为它增加内存。如果删除后内存仍然很满，请重启它。',
    },
    heap: {
      en: 'Delete znodes, or raise --max-old-space-size in NODE_OPTIONS.',
      zh: '请删除 znode，或调高 NODE_OPTIONS 中的 --max-old-space-size。',
    },
  }[kind];
  return paragraph([usage[language], level === 'ok' ? null : advice[language]], language);
}

/** Describes an event, without its time. */
export function eventText(
  event: ClusterEvent,
  { members }: Pick<Cluster, 'members'>,
  language: Language,
): string {
  const { session, count } = event;
  const name = members.find(({ id }) => id === event.member)?.name ?? `server.${event.member}`;
  const own = ownName(members);
  const durationMs = event.durationMs ?? 0;
  const took = durationMs < 1000 ? latencyText(durationMs) : elapsedText(durationMs, language);
  const text = {
    started: { en: `${own} started`, zh: `${own} 已启动` },
    leaderElected: newLeaderText(event, name, own, took),
    leaderLost: lostLeaderText(event, name, own),
    memberJoined: { en: `${name} joined`, zh: `${name} 已加入` },
    memberLost: { en: `${name} disconnected`, zh: `${name} 已断开` },
    membersChanged: { en: 'the membership changed', zh: '成员配置已变更' },
    sessionExpired: { en: `session ${session} expired`, zh: `会话 ${session} 已过期` },
    slowSync: { en: `syncing the log took ${took}`, zh: `日志刷盘耗时 ${took}` },
    stall: { en: `${own} stalled for ${took}`, zh: `${own} 停顿了 ${took}` },
    snapshotFailed: { en: 'a snapshot could not be written', zh: '快照写入失败' },
  }[event.kind][language];
  if (event.connections !== undefined) {
    return `${text}${language === 'en' ? ', ' : '，'}${heldText(event.connections, language)}`;
  }
  if (count === 1) return text;
  const more = countText(count - 1);
  return { en: `${text} (and ${more} more)`, zh: `${text}（另有 ${more} 次）` }[language];
}

/** The member that has answered. The reader may be on another machine. */
function ownName(members: Cluster['members']): string {
  return members.find(({ self }) => self)?.name ?? 'the server';
}

/** A follower cannot tell whether it or its leader has failed, until it returns. */
function lostLeaderText(event: ClusterEvent, name: string, own: string): Record<Language, string> {
  if (event.handedOver) return { en: `leader ${name} stepped down`, zh: `领导者 ${name} 已退位` };
  if (name === own) return { en: `${name} stopped leading`, zh: `${name} 不再担任领导者` };
  if (event.wasAway) {
    return {
      en: `${own} was away while ${name} kept leading`,
      zh: `${own} 曾离开，其间 ${name} 一直是领导者`,
    };
  }
  return { en: `${own} lost contact with leader ${name}`, zh: `${own} 与领导者 ${name} 失去联系` };
}

function newLeaderText(
  event: ClusterEvent,
  name: string,
  own: string,
  took: string,
): Record<Language, string> {
  if (event.joined) {
    return {
      en: `${name} leads, ${own} joined it in ${took}`,
      zh: `${name} 是领导者，${own} 加入耗时 ${took}`,
    };
  }
  return event.handedOver
    ? { en: `${name} leads, handover took ${took}`, zh: `${name} 成为领导者，交接耗时 ${took}` }
    : { en: `${name} leads, election took ${took}`, zh: `${name} 成为领导者，选举耗时 ${took}` };
}

/** Says how many connections a member has kept through an election, and why it closed others. */
function heldText({ kept, closed }: HeldConnections, language: Language): string {
  const parts = closed.map(
    ({ reason, count }) =>
      ({
        en: `${countText(count)} closed (${closingReasons[reason].en})`,
        zh: `关闭 ${countText(count)} 个（${closingReasons[reason].zh}）`,
      })[language],
  );
  return {
    en: [`${counted(kept, 'connection')} kept`, ...parts].join(', '),
    zh: [`保持 ${countText(kept)} 个连接`, ...parts].join('，'),
  }[language];
}

const closingReasons: Readonly<Record<HoldEndReason, Record<Language, string>>> = {
  timeout: { en: 'no leader in time', zh: '未能及时选出领导者' },
  history: { en: 'the history was cut or replaced', zh: '历史被截断或替换' },
  epoch: { en: 'the leader is not of the next epoch', zh: '接任的不是下一个纪元的领导者' },
  configuration: { en: 'the membership changed', zh: '成员配置已变更' },
  leader: { en: 'the former leader did not hold connections', zh: '原领导者不支持保持连接' },
  session: {
    en: 'the client left or was too slow, or its session ended',
    zh: '客户端已离开或过慢，或会话已结束',
  },
  connecting: { en: 'still connecting', zh: '尚未完成连接' },
  notServing: { en: 'this member stopped serving', zh: '本成员已停止服务' },
};

/** Says who leads after a step-down, and whether that was the wish. */
export function leaderChangeText(
  change: Omit<LeaderChange, 'explanation'>,
  members: readonly { id: string; name: string }[],
  language: Language,
): string {
  const [former, wanted, leader] = [change.formerLeaderId, change.wantedId, change.leaderId].map(
    (id) => members.find((member) => member.id === id)?.name ?? `server.${id}`,
  );
  if (change.wantedId === change.formerLeaderId) {
    return {
      en: `${leader} leads already.`,
      zh: `${leader} 已经是领导者。`,
    }[language];
  }
  if (change.asWanted) {
    const took = countText(change.durationMs);
    return {
      en: `${leader} leads now, in place of ${former}. The change took ${took} ms.`,
      zh: `${leader} 已接替 ${former} 成为领导者，耗时 ${took} 毫秒。`,
    }[language];
  }
  if (change.wantedId === null) {
    return {
      en: `The handover failed, and the members have elected ${former} again. Their logs tell why.`,
      zh: `交接失败，成员们再次选出了 ${former}。原因请查看各成员的日志。`,
    }[language];
  }
  return {
    en: `${wanted} has not become the leader: the members have elected ${leader}. The log of ${wanted} tells why.`,
    zh: `${wanted} 未能成为领导者：成员们选出了 ${leader}。原因请查看 ${wanted} 的日志。`,
  }[language];
}
