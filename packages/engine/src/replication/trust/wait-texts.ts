/** Explains why the files of voters keep a member from serving, and what an operator can do. */
import { foundingText } from '../../base/leader-wait.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import type { QuorumVerifier } from '../../quorum/quorum-verifier.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import {
  discardAdvice,
  type HistoryIdentity,
  isAcceptable,
  lossCommand,
} from '../../storage/index.ts';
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
  if (text !== null || isEpochAgreed) return text;
  return lostText(standings, member) ?? listText(standings, member) ?? holderText(standings);
}

/** The log line for a voter with another history, while this member serves. */
export function foreignIdText({ sid, claim }: Standing, own: HistoryIdentity): string {
  return (
    `the disk of server ${sid} contains the history of another ensemble: it has ` +
    `${historyName(claim)}, and this ensemble has ${historyName(own)}, ` +
    `so it cannot join, and its vote does not count. ${discardAdvice(null)} there`
  );
}

function ownText(standings: Standings, member: Waiter): string | null {
  const { own, voters } = standings;
  const { storage, view, config } = member;
  const { doubt } = storage;
  const rows = [...voters.values()];
  if (own.isIntact || own.mayLead || own.files === 'unlisted') return null;
  // A member that is late for a founding joins its leader.
  const hasLeader = ({ leader, isPresent }: Standing): boolean => isPresent && leader !== null;
  if (own.files === 'unproven' && rows.some(hasLeader)) return null;
  const absent = absentOf(standings);
  const isNew = rows.some(({ files }) => files === 'unproven') && rows.every(mayFound);
  if (isNew && !doubt && absent.length > 0) return `${foundingText} ${serversText(absent)}`;
  const cause = doubt?.fault ?? causeOf(own, config);
  const wait = `this member has no vote until a leader has synchronised it: ${cause.replace(/^./, (first) => first.toLowerCase())}`;
  if (!view.isVoter(own.sid) || standings.doAllCount) return wait;
  const withData = rows.filter(hasData).map(({ sid }) => sid);
  if (withData.length === 0 && storage.recovery.veto) return storage.recovery.veto.message;
  const isUsable = doubt === null ? canBeChosen(own) : isAcceptable(doubt);
  const where = withData.length > 0 ? `server ${withData.join(' or ')}` : 'a voter with data';
  const command =
    withData.length === 0 && isUsable
      ? `${lossCommand('accept', config)} here, unless another voter has newer data`
      : `${lossCommand('accept', null)} on ${where}`;
  return `${wait}. ${absentText(absent)} ${command}`;
}

function foreignText(standings: Standings, { epochs, config }: Waiter): string | null {
  const foreign = [...standings.voters.values()].filter(({ isForeign }) => isForeign);
  if (foreign.length === 0) return null;
  const theirs = new Set(foreign.map(({ claim }) => historyName(claim)));
  const others = `${[...theirs].join(' and ')} is on ${serversText(foreign.map(({ sid }) => sid))}`;
  if (epochs.isRestored) {
    return (
      `this member was restored into epoch ${epochs.currentEpoch}, but ${others}. To complete the ` +
      'restore, stop all members and run meerkat restore --as on the others. Only if the ' +
      `restore was a mistake, run ${lossCommand('discard', config)}`
    );
  }
  const remedy = standings.isOutvoted
    ? `If its data is the right one, see docs/guides/recovery.md#a-majority-has-lost-its-disks. ${discardAdvice(config)}`
    : `Start the others. ${discardAdvice(null)} there`;
  return (
    `this member has ${historyName(standings.evidence.own)}, but ${others}, so it keeps its ` +
    `files, and waits for a quorum with its own history. ${remedy}`
  );
}

function lostText(standings: Standings, { view, config }: Waiter): string | null {
  if (standings.doAllCount || !hasData(standings.own)) return null;
  const faults = Object.entries(voterFaults).flatMap(([files, [one, many]]) => {
    const sids = view.voters.filter((sid) => standings.voters.get(sid)?.files === files);
    return sids.length === 0 ? [] : `${serversText(sids)} ${sids.length > 1 ? many : one}`;
  });
  if (faults.length === 0) return null;
  const command = `${lossCommand('accept', config)} here`;
  return `${faults.join('; ')}, and cannot vote. ${absentText(absentOf(standings))} ${command}`;
}

/** Names a quorum of another list that takes no part in the election. */
function listText({ lists, voters, own, view }: Standings, { config }: Waiter): string | null {
  // A voter that has a leader by another list stays with it.
  const takesPart = (row: Standing): boolean =>
    row.isPresent && row.isIntact && (row.leader === null || row.list === null);
  const here = new Set([...voters.values()].filter(takesPart).map(({ sid }) => sid));
  // An observer does not hear the other former voters.
  if (!view.isVoter(own.sid) || !hasData(own) || !view.current.containsQuorum(here)) return null;
  const accept = `give up their writes with ${lossCommand('accept', config)} here`;
  const othersOf = (list: QuorumVerifier): number[] =>
    list.voters.filter((sid) => !here.has(sid)).sort((a, b) => a - b);
  const list =
    lists.stored.find((each) => !each.containsQuorum(here)) ??
    lists.shown.find((each) => each.containsQuorum(new Set(othersOf(each))));
  if (list === undefined) return null;
  const ahead = othersOf(list).filter((sid) => voters.get(sid)?.files === 'ahead');
  const awaited = othersOf(list).filter((sid) => view.member(sid) && !ahead.includes(sid));
  let remedy =
    'The new lines keep no quorum of them: put the old ones back, or list these servers as observers until the ensemble has served';
  if (list.containsQuorum(new Set([...here, ...awaited]))) {
    remedy = `Start or restart ${serversText(awaited)} with this member's lines`;
  } else if (ahead.length > 0) {
    remedy = `This member lacks transactions of ${serversText(ahead)}, and an observer cannot lead: put the old lines back until all members serve, without syncEnabled=false, and then stop the future voters last`;
  }
  return (
    `${serversText(othersOf(list))} can have acknowledged writes by other server.N lines, so the ` +
    `election waits for a quorum of ${serversText(list.voters)}. ${remedy}. If those servers are ` +
    `gone, make sure that they do not run, and ${accept}`
  );
}

/** Names the absent voters that have a history, if no present one may lead it. */
function holderText({ voters, own }: Standings): string | null {
  const rows = [...voters.values()];
  if (own.files !== 'outside' || rows.some((row) => row.isPresent && row.mayLead)) return null;
  const absent = rows.filter(({ isPresent }) => !isPresent).map(({ sid }) => sid);
  if (absent.length === 0) return null;
  return `no running voter has the history of this ensemble. The election waits for ${serversText(absent)}`;
}

/** Why voters are not intact, for one and for several. */
const voterFaults = {
  lost: ['has lost the data', 'have lost the data'],
  older: ['has a copy instead of its latest data', 'have copies instead of their latest data'],
  unproven: ['is not known to have joined', 'are not known to have joined'],
} as const;

function absentOf({ voters, view }: Standings): number[] {
  return view.voters.filter((sid) => voters.get(sid)?.isPresent === false);
}

function absentText(absent: readonly number[]): string {
  const awaited =
    absent.length > 0
      ? `The election waits for ${serversText(absent)}, which may have later writes`
      : 'The election waits for a quorum of voters with data';
  return `${awaited}: start each with its data. Only if that fails, risk the loss of acknowledged writes: run`;
}

/** Whether a voter has been in no epoch, or has never been heard. */
function mayFound({ claim, isPresent }: Standing): boolean {
  return claim === null ? !isPresent : claim.epoch === 0;
}

/** Whether a voter is present with its data of this history. */
function hasData({ claim, isIntact, isPresent }: Standing): boolean {
  return claim !== null && claim.files !== 'empty' && isIntact && isPresent;
}

/** Whether an operator can continue from the data of a voter that is not intact. */
function canBeChosen({ claim, files }: Standing): boolean {
  return files !== 'lost' && claim?.files !== 'empty';
}

function causeOf({ files, claim }: Standing, config: ReplicaConfig): string {
  if (files === 'unproven')
    return 'It is new, and new voters count only when all voters run with their data';
  if (files === 'older') {
    return (
      'It has been a voter of this ensemble, but its files are an older copy, a copy from another ' +
      'member, or the first ones of meerkat init'
    );
  }
  if (claim?.files === 'none') return 'It has no database, and db.autocreate is false';
  if (claim?.files === 'empty') {
    return 'It has been a voter of this ensemble, but its data directory is empty';
  }
  return (
    'Its files lack the history id that it has stored as a voter, so they are others. If it does ' +
    `not join a running leader, their epoch is too late: run ${lossCommand('discard', config)}`
  );
}

function historyName(identity: HistoryIdentity | null): string {
  if (identity === null || identity.id === null) return 'a restored history';
  const [epoch, tag] = identity.marks.at(-1) ?? [];
  return `history ${identity.id}${tag === undefined ? '' : ` (branch ${tag} of epoch ${epoch})`}`;
}

function serversText(sids: readonly number[]): string {
  return `${sids.length > 1 ? 'servers' : 'server'} ${sids.join(', ')}`;
}
