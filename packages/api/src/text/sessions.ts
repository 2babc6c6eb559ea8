import type { Client, EndedSession, Session, UnlistedMember } from '../schemas/sessions.ts';
import type { Language } from './language.ts';
import { counted, elapsedText, paragraph, type Wording } from './wording.ts';

type Ended = Omit<EndedSession, 'explanation'>;

/** Answers "why did this session end?" in a paragraph. */
export function explainSessionEnd(session: Ended, wording: Wording): string {
  return paragraph(sessionEndSentences(session, wording), wording.language);
}

/** Returns the cause of a session's end, then the evidence, then the effect. */
export function sessionEndSentences(session: Ended, wording: Wording): string[] {
  const { language } = wording;
  const evidence =
    session.endedBy === 'timeout'
      ? [
          awaySentence(session, language),
          connectionSentence(session, wording),
          stallSentence(session, language),
        ]
      : [];
  return [causeSentence(session, wording), ...evidence, deletedSentence(session, language)].filter(
    (sentence) => sentence !== null,
  );
}

/** Describes the connection of an open session. */
export function explainSession(session: Session, language: Language): string {
  const { id, state, memberId } = session;
  const name = state === 'connected' ? memberId : null;
  const timeout = elapsedText(session.timeoutMs, language);
  const where = {
    connected: {
      en: `Session ${id} is connected${name === null ? '' : ` to member ${name}`}.`,
      zh: `会话 ${id} 已连接${name === null ? '' : `到成员 ${name}`}。`,
    },
    disconnected: { en: `Session ${id} has no connection.`, zh: `会话 ${id} 当前没有连接。` },
    unknown: {
      en: `Session ${id} is not connected to this member, but may be to another one.`,
      zh: `会话 ${id} 未连接到本成员，但可能连接到其他成员。`,
    },
  }[state];
  const ago = session.silentMs === null ? null : elapsedText(session.silentMs, language);
  const heard = { en: `It was last heard ${ago} ago.`, zh: `${ago}前最后一次收到其消息。` };
  const expiry = { en: `It expires after ${timeout} of silence.`, zh: `静默 ${timeout}后将过期。` };
  const sentences = [where[language], ago === null ? null : heard[language], expiry[language]];
  return paragraph(sentences, language);
}

/** Returns the cause of a session's end for a table. */
export function endedByText({ endedBy, operator, blockedAs }: Ended, language: Language): string {
  if (blockedAs !== undefined && operator === null)
    return { en: 'blocked', zh: '被封禁' }[language];
  if (language === 'en') return endedBy;
  return { client: '客户端关闭', timeout: '超时', operator: '管理员关闭' }[endedBy];
}

/** Returns the state of an open session for a table. */
export function sessionStateText(state: Session['state'], language: Language): string {
  return {
    connected: { en: 'connected', zh: '已连接' },
    disconnected: { en: 'disconnected', zh: '已断开' },
    unknown: { en: 'not here', zh: '不在本成员' },
  }[state][language];
}

/** Returns `10.0.3.7:52110` or `[::1]:52110`; null if the address is not known. */
export function endpointText({ address, port }: Pick<Client, 'address' | 'port'>): string | null {
  if (address === null || port === null) return address;
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Says why the clients of a member are not known, and how to see them. */
export function explainUnlistedMember(member: UnlistedMember, language: Language): string {
  const { name } = member;
  return {
    'not-allowed': {
      en: `${name} does not list its clients. Add cons to 4lw.commands.whitelist there, or open its console.`,
      zh: `${name} 不提供客户端列表。请在其 4lw.commands.whitelist 中加入 cons，或打开它的控制台。`,
    },
    'no-address': {
      en: `${name} cannot be asked from here. To see its clients, send cons to its client port, or open its console.`,
      zh: `无法从此处查询 ${name}。请向其客户端端口发送 cons，或打开它的控制台。`,
    },
    'no-answer': {
      en: `${name} does not answer, so its clients are not known.`,
      zh: `${name} 没有响应，因此无法得知其客户端。`,
    },
  }[member.reason][language];
}

/** Returns the headline of a list of sessions. */
export function sessionsSummary(total: number, areEnded: boolean, language: Language): string {
  const noun = areEnded ? 'ended session' : 'open session';
  if (language === 'en') return total === 0 ? `No ${noun}s.` : `${counted(total, noun)}.`;
  return `${total === 0 ? '没有' : `${total} 个`}${areEnded ? '已结束的' : '活动'}会话。`;
}

function causeSentence(session: Ended, wording: Wording): string {
  const time = wording.time(session.endedAtMs);
  const { en, zh } = cause(session, wording.language);
  if (wording.language === 'zh') return `会话 ${session.id} 于 ${time} 结束：${zh}。`;
  return `Session ${session.id} ended at ${time}: ${en}.`;
}

function cause(session: Ended, language: Language): Record<Language, string> {
  const { endedBy, operator, blockedAs, silentMs, timeoutMs } = session;
  if (blockedAs !== undefined && operator === null)
    return { en: `a rule blocked ${blockedAs}`, zh: `规则封禁了 ${blockedAs}` };
  if (endedBy === 'client') return { en: 'its client closed it', zh: '客户端主动关闭' };
  if (endedBy === 'operator') {
    // Only the member that has closed it knows which of the two it was.
    if (operator === null)
      return { en: 'an operator or a rule closed it', zh: '被管理员或规则关闭' };
    return { en: `the operator ${operator} closed it`, zh: `被管理员 ${operator} 关闭` };
  }
  const timeout = elapsedText(timeoutMs, language);
  const isStandalone = session.memberId === null;
  const byLeader = {
    en: `the ${isStandalone ? 'server' : 'leader'} did not hear from it within its timeout of ${timeout}`,
    zh: `${isStandalone ? '服务器' : '领导者'}在 ${timeout}的超时时间内未收到其消息`,
  };
  // The client may have sent its pings to a member that did not pass them on.
  if (silentMs === null || session.wasMemberAway === true) return byLeader;
  const witness = witnessOf(session);
  const silence = elapsedText(silentMs, language);
  if (silentMs < timeoutMs) {
    return {
      en: `${byLeader.en}, although ${witness.en} did ${silence} before the end`,
      zh: `${byLeader.zh}，但${witness.zh}在结束前 ${silence}收到过`,
    };
  }
  return {
    en: `it was silent for ${silence}, and its timeout is ${timeout}`,
    zh: `静默了 ${silence}，而超时时间为 ${timeout}`,
  };
}

function connectionSentence(session: Ended, wording: Wording): string {
  const { language } = wording;
  const { disconnection } = session;
  const witness = witnessOf(session);
  if (session.wasConnected) {
    return { en: 'Its connection was still open.', zh: '其连接当时仍未关闭。' }[language];
  }
  if (disconnection === null) return noRecordSentence(session, wording);
  const time = wording.time(disconnection.atMs);
  const reason = disconnection.reason === null ? '' : ` (${disconnection.reason})`;
  return {
    client: {
      en: `The client or the network closed its connection to ${witness.en} at ${time}.`,
      zh: `客户端或网络于 ${time} 关闭了它与${witness.zh}的连接。`,
    },
    member: {
      en: `${witness.subject} closed its connection at ${time}${reason}.`,
      zh: `${witness.zh}于 ${time} 关闭了它的连接${reason}。`,
    },
    election: {
      en: `${witness.subject} closed its connection at ${time} because of an election.`,
      zh: `${witness.zh}因选举于 ${time} 关闭了它的连接。`,
    },
  }[disconnection.by][language];
}

function awaySentence({ wasMemberAway, memberId }: Ended, language: Language): string | null {
  if (wasMemberAway !== true) return null;
  return {
    en: `Its last known member, ${memberId}, was down, paused or cut off from the leader.`,
    zh: `它最后已知的 ${memberId} 号成员当时已停止、暂停，或与领导者失去联系。`,
  }[language];
}

function noRecordSentence(session: Ended, wording: Wording): string {
  const { memberId, memberStartedAtMs, endedAtMs } = session;
  if (memberStartedAtMs === undefined) {
    return {
      en: 'How its last connection ended is not known.',
      zh: '无法得知其最后一个连接是如何结束的。',
    }[wording.language];
  }
  const time = wording.time(memberStartedAtMs);
  if (memberStartedAtMs > endedAtMs) {
    return {
      en: `How its last connection ended is no longer known: member ${memberId} has lost its records by a later restart, at ${time}.`,
      zh: `已无法得知其最后一个连接是如何结束的：${memberId} 号成员之后于 ${time} 重启，记录已丢失。`,
    }[wording.language];
  }
  return {
    en: `${memberId === null ? 'The server' : `Member ${memberId}`} started again at ${time}, and has not seen the client since.`,
    zh: `${memberId === null ? '服务器' : `${memberId} 号成员`}于 ${time} 重新启动，此后未再见到该客户端。`,
  }[wording.language];
}

function stallSentence(session: Ended, language: Language): string | null {
  const { stalledMs } = session;
  const { subject, zh } = witnessOf(session);
  if (stalledMs === null) return null;
  // Shorter delays are no stalls.
  if (stalledMs < 100) {
    // It would clear a member that had no part in the connection.
    if (!session.wasConnected && session.disconnection === null) return null;
    return { en: `${subject} did not stall meanwhile.`, zh: `其间${zh}没有停顿。` }[language];
  }
  const stall = elapsedText(stalledMs, language);
  if (language === 'zh') return `其间${zh}停顿了 ${stall}。`;
  return `${subject} stalled for ${stall} meanwhile.`;
}

/** Names the member whose evidence a record has; `subject` begins an English sentence. */
function witnessOf({ witnessId: id }: Ended): Record<Language | 'subject', string> {
  if (id === undefined) return { en: 'this member', subject: 'This member', zh: '本成员' };
  return { en: `member ${id}`, subject: `Member ${id}`, zh: ` ${id} 号成员` };
}

function deletedSentence({ deleted }: Ended, language: Language): string {
  const { ephemerals, lockNodes, paths } = deleted;
  if (ephemerals === 0) return { en: 'It had no ephemerals.', zh: '它没有临时节点。' }[language];
  const isAll = paths.length === ephemerals;
  if (language === 'zh') {
    const locks = lockNodes === 0 ? '' : `，其中${isAll ? '' : '至少'} ${lockNodes} 个是锁节点`;
    return `已删除 ${ephemerals} 个临时节点${locks}。`;
  }
  const locks = `, including ${isAll ? '' : 'at least '}${counted(lockNodes, 'lock node')}`;
  return `Deleted: ${counted(ephemerals, 'ephemeral')}${lockNodes === 0 ? '' : locks}.`;
}
