/** Explains why the files of voters keep a member from serving, and what an operator can do. */
import type { ReplicaConfig } from '../../base/replica-config.ts';
import { isAcceptable } from '../../database/history-proof.ts';
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { lossCommand } from '../../storage/index.ts';
import type { Standing, Standings } from './standings.ts';

/** The member that waits. */
export interface Waiter {
  readonly config: ReplicaConfig;
  readonly view: QuorumView;
  readonly epochs: { readonly currentEpoch: number; readonly isRestored: boolean };
  readonly storage: ReplicaStorage;
}

/**
 * Returns null when no files are in the way.
 *
 * @param isEpochAgreed whether a quorum has begun an epoch. A voter that has claimed to be empty
 * may just have joined then.
 */
export function waitText(
  standings: Standings,
  member: Waiter,
  isEpochAgreed: boolean,
): string | null {
  const text = ownText(standings, member) ?? foreignText(standings, member);
  return text ?? (isEpochAgreed ? null : lostText(standings, member));
}

/** The log line for a voter with another history id, while this member serves. */
export function foreignIdText({ sid, claim }: Standing, ownId: string | null): string {
  return (
    `the disk of server ${sid} contains the history of another ensemble: it has ` +
    `${historyName(claim?.id ?? null)}, and this ensemble has ${historyName(ownId)}. ` +
    'The server cannot join, and its vote does not count. To make it give up its data and join, run ' +
    `${lossCommand('discard', null)} with its zoo.cfg`
  );
}

function ownText(standings: Standings, { storage, view, config }: Waiter): string | null {
  const { own, voters, evidence } = standings;
  const { doubt } = storage;
  const { files } = evidence.own;
  if (own.files !== 'lost' || (doubt === null && files === 'none')) return null;
  const what = doubt?.fault ?? (files === 'empty' ? emptyCause : unmarkedCause(config));
  const wait = `this member has no vote until a leader has synchronised it. ${what}`;
  if (!view.isVoter(own.sid) || standings.isLossAccepted) return wait;
  const withData = [...voters.values()].filter(hasData).map(({ sid }) => sid);
  const isBest = withData.length === 0 && doubt !== null && isAcceptable(doubt);
  const where = withData.length > 0 ? `server ${withData.join(' or ')}` : 'a voter with data';
  const command = isBest
    ? `${lossCommand('accept', config)} here, unless another voter has its data`
    : `${lossCommand('accept', null)} on ${where}`;
  return `${wait}. ${absentText(standings, view)} ${command}`;
}

function foreignText(standings: Standings, { epochs, config }: Waiter): string | null {
  const foreign = [...standings.voters.values()].filter(({ isForeign }) => isForeign);
  if (foreign.length === 0) return null;
  const theirs = new Set(foreign.map(({ claim }) => historyName(claim?.id ?? null)));
  const others = `${[...theirs].join(' and ')} is on ${serversText(foreign.map(({ sid }) => sid))}`;
  if (epochs.isRestored) {
    return (
      `this member was restored into epoch ${epochs.currentEpoch}, but ${others}. To complete the ` +
      'restore, stop all members and run meerkat restore --as on the others. To join them ' +
      `instead, run ${lossCommand('discard', config)}`
    );
  }
  const remedy = standings.isOutvoted
    ? 'If its data is the right one, see docs/recovery.md#end-a-wait. To give up its data and ' +
      `join the others, run ${lossCommand('discard', config)}`
    : `To make a member give up its data, run ${lossCommand('discard', null)} with its zoo.cfg`;
  return (
    `this member has ${historyName(standings.evidence.own.id)}, but ${others}. It keeps its ` +
    `files, and waits for a quorum with its own history. ${remedy}`
  );
}

function lostText(standings: Standings, { view, config }: Waiter): string | null {
  const lost = view.voters.filter((sid) => standings.voters.get(sid)?.files === 'lost');
  if (lost.length === 0 || standings.isLossAccepted || !hasData(standings.own)) return null;
  const what = `${serversText(lost)} ${lost.length > 1 ? 'have' : 'has'} lost the data, and cannot vote`;
  return `${what}. ${absentText(standings, view)} ${lossCommand('accept', config)} here`;
}

function absentText({ voters }: Standings, view: QuorumView): string {
  const absent = view.voters.filter((sid) => voters.get(sid)?.claim === null);
  const awaited =
    absent.length > 0
      ? `The election waits for ${serversText(absent)}, which may have later writes`
      : 'The election waits for a quorum of voters with data';
  return `${awaited}. To continue and risk the loss of acknowledged writes, run`;
}

/** Whether a voter has said that it has data of this history. */
function hasData({ claim, files, isForeign }: Standing): boolean {
  return claim !== null && claim.files !== 'empty' && files === 'kept' && !isForeign;
}

const emptyCause = 'It has been a voter of this ensemble, but its data directory is empty';

function unmarkedCause(config: ReplicaConfig): string {
  return (
    'Its files lack the history id that it has stored as a voter, so they are others. If it does ' +
    `not join a running leader, their epoch is too late: run ${lossCommand('discard', config)}`
  );
}

function historyName(id: string | null): string {
  return id === null ? 'a restored history' : `history ${id}`;
}

function serversText(sids: readonly number[]): string {
  return `${sids.length > 1 ? 'servers' : 'server'} ${sids.join(', ')}`;
}
