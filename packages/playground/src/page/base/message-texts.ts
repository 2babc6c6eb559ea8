/** The words and colours for messages. The names of packets and operations are not translated. */
import type { Message } from '../../recording/events.ts';
import { memberName, zxidText } from '../../recording/names.ts';
import type { Vote } from '../../recording/states.ts';
import { shortPath } from './format.ts';
import { t } from './language.ts';

/** One or two sentences that explain a message to a beginner. */
export function explainMessage(message: Message): string {
  const { from, to, vote } = message;
  const path = shortPath(message.path ?? '');
  if (vote !== undefined) return explainVote(from, vote);
  switch (message.channel) {
    case 'ping':
      return t(`${from} shows ${to} that it is alive.`, `${from} 告诉 ${to} 自己还活着。`);
    case 'watch':
      return t(
        `A watch fires: ${to} learns that ${path} has changed, but not its new content.`,
        `监听触发：${to} 得知 ${path} 有变化，但不知道新的内容。`,
      );
    case 'client':
      return explainClientMessage(message);
    case 'sync':
      return explainSync(message) ?? explainBroadcast(message);
    default:
      return explainBroadcast(message);
  }
}

/** The short text that travels with a message. */
export function messageLabel({ type, vote, error }: Message): string {
  if (vote !== undefined) {
    const name = memberName(vote.leaderId);
    return vote.reason === 'established'
      ? t(`${name} leads`, `${name} 已当选`)
      : t(`vote ${name}`, `投 ${name}`);
  }
  if (type === 'connect') return t('connect', '连接');
  return type === 'reply' ? (error ?? t('reply', '响应')) : type;
}

/** The CSS class with the colour of a message. */
export function messageTone({ channel, type, error }: Message): string {
  if (error !== undefined) return 'critical';
  return type === 'COMMIT' || type === 'INFORM' ? 'ok' : channelTones[channel];
}

/** The reason for a vote, in a few words. */
export function voteReason({ reason }: Vote): string {
  return {
    self: t('knows none better', '尚无更优者'),
    epoch: t('higher epoch', 'epoch 更大'),
    zxid: t('newer zxid', 'zxid 更新'),
    id: t('higher myid', 'myid 更大'),
    established: t('already elected', '已经当选'),
  }[reason];
}

const channelTones = {
  election: 'warning',
  sync: 'teal',
  broadcast: 'info',
  client: 'violet',
  watch: 'warning',
  ping: 'neutral',
};

function explainVote(from: string, vote: Vote): string {
  const name = memberName(vote.leaderId);
  const zxid = zxidText(vote.zxid);
  return {
    self: t(
      `${from} votes for itself, with epoch ${vote.epoch} and zxid ${zxid}. It knows no better candidate.`,
      `${from} 投给自己（epoch ${vote.epoch}，zxid ${zxid}）：它还不知道更优的候选者。`,
    ),
    epoch: t(
      `${from} votes for ${name}, which has a higher epoch: ${vote.epoch}.`,
      `${from} 投给 ${name}：它的 epoch 更大（${vote.epoch}）。`,
    ),
    zxid: t(
      `${from} votes for ${name}: the same epoch, but a newer zxid, ${zxid}.`,
      `${from} 投给 ${name}：epoch 相同，但它的 zxid 更新（${zxid}）。`,
    ),
    id: t(
      `${from} votes for ${name}: the same epoch and zxid, so the higher myid wins.`,
      `${from} 投给 ${name}：epoch 和 zxid 都相同，myid 大者胜出。`,
    ),
    established: t(
      `${from} answers that ${name} is already elected.`,
      `${from} 答复：${name} 已经当选。`,
    ),
  }[vote.reason];
}

function explainClientMessage({ from, to, type, operation, path, error }: Message): string {
  const request = [operation ?? type, shortPath(path ?? '')].join(' ').trim();
  if (type === 'connect')
    return t(
      `${from} asks ${to} to open or continue its session.`,
      `${from} 请求 ${to} 建立或延续会话。`,
    );
  if (type !== 'reply')
    return t(`${from} sends ${request} to ${to}.`, `${from} 向 ${to} 发送 ${request}。`);
  if (error !== undefined)
    return t(`${from} answers ${to} with ${error}.`, `${from} 向 ${to} 返回 ${error}。`);
  if (operation === 'connect')
    return t(`${from} confirms the session of ${to}.`, `${from} 确认了 ${to} 的会话。`);
  return t(`${from} answers ${to}: ${request} is done.`, `${from} 答复 ${to}：${request} 已完成。`);
}

function explainSync({ from, to, type }: Message): string | undefined {
  const hello = t(
    `${from} joins ${to}, and names the last epoch that it has accepted.`,
    `${from} 加入 ${to}，并报告自己最近接受的 epoch。`,
  );
  const texts: Record<string, string> = {
    FOLLOWERINFO: hello,
    OBSERVERINFO: hello,
    LEADERINFO: t(`${from} announces its epoch.`, `${from} 公布自己的 epoch。`),
    ACKEPOCH: t(
      `${from} accepts the epoch, and will follow no older leader.`,
      `${from} 接受这个 epoch，不再跟随更旧的 Leader。`,
    ),
    DIFF: t(
      `${from} sends only the changes that ${to} lacks, if any.`,
      `${from} 只发送 ${to} 缺少的变更（如果有）。`,
    ),
    TRUNC: t(
      `${to} must drop changes that were never committed.`,
      `${to} 必须丢弃从未提交的变更。`,
    ),
    SNAP: t(
      `${from} sends a copy of its whole tree to ${to}.`,
      `${from} 把整棵数据树发送给 ${to}。`,
    ),
    NEWLEADER: t(
      `${from} has sent its history, and waits until it is on disk.`,
      `${from} 已发完历史，等待对方落盘。`,
    ),
    ACK: t(`${from} has the history of ${to} on its disk.`, `${from} 已将 ${to} 的历史落盘。`),
    UPTODATE: t(
      `A majority has the history of the leader. ${to} may serve clients.`,
      `过半成员已与 Leader 一致，${to} 可以提供服务。`,
    ),
  };
  return texts[type];
}

function explainBroadcast({ from, to, type, zxid = 0 }: Message): string {
  const change = zxidText(zxid);
  const texts: Record<string, string> = {
    REQUEST: t(
      `${from} forwards the request to ${to}: only the leader puts changes in order.`,
      `${from} 把请求转发给 ${to}：只有 Leader 能为变更排序。`,
    ),
    PROPOSAL: t(
      `${from} proposes change ${change}. Followers write it to disk, but do not apply it yet.`,
      `${from} 提议变更 ${change}。Follower 先落盘，暂不应用。`,
    ),
    ACK: t(
      `${from} reports that change ${change} is on its disk. ${to} needs that from a majority.`,
      `${from} 报告变更 ${change} 已落盘。${to} 需要过半成员确认。`,
    ),
    COMMIT: t(
      `${from} has committed change ${change}. Followers now apply it to their trees.`,
      `${from} 已提交变更 ${change}。Follower 现在把它应用到数据树。`,
    ),
    INFORM: t(
      `The observer ${to} receives change ${change}, which is already committed.`,
      `Observer ${to} 收到已经提交的变更 ${change}。`,
    ),
    REVALIDATE: t(
      'A client has reconnected. The leader checks that its session is still alive.',
      '客户端重新连接，由 Leader 确认其会话仍然有效。',
    ),
    EARLYCOMMIT: t(
      `${from} has logged change ${change}, so ${to} may apply it as soon as it has logged it too. Only Meerkat sends this.`,
      `${from} 已记录变更 ${change}，${to} 记录之后即可应用它。只有 Meerkat 会发送这条消息。`,
    ),
    HANDOVER: t(
      `${from} gives up its leadership and names its successor, so ${to} needs no election. Only Meerkat sends this.`,
      `${from} 交出领导权并指定继任者，${to} 无需再选举。只有 Meerkat 会发送这条消息。`,
    ),
    SYNC: t(
      `With this message, ${to} has caught up with ${from}.`,
      `收到这条消息时，${to} 已追上 ${from}。`,
    ),
  };
  return texts[type] ?? t(`${from} sends ${type} to ${to}.`, `${from} 向 ${to} 发送 ${type}。`);
}
