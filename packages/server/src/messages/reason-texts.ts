import type { ListenFailure, MemberFailure, RoleEndReason } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { withDiskAdvice } from './disk-advice.ts';

/** Returns the text of a reason: what failed, why, and what to do if an operator has to act. */
export function reasonText(reason: RoleEndReason | MemberFailure): string {
  // The compiler cannot infer that the code selects the text for this type of reason.
  const text = texts[reason.code] as (reason: RoleEndReason | MemberFailure) => string;
  return text(reason);
}

type Reasons = RoleEndReason | MemberFailure;
type Code = Reasons['code'];

/** The remedies for a leader that violates the protocol, and for a disk of another history. */
const report = 'If only members use the quorum ports, report this with the logs of both servers';
const checkDisks = 'If it happens again, check whether a member has a new, old or foreign disk';

/** One text for each code. The manual has no list of them, so each has its own remedy. */
const texts: {
  readonly [Each in Code]: (reason: Extract<Reasons, { readonly code: Each }>) => string;
} = {
  leaderUnreachable: ({ leader, cause }) =>
    `cannot connect to the leader, server ${leader}: ${cause}. If it runs, open the first port of its server.N line`,
  leaderDisconnected: ({ leader, cause }) =>
    `lost the connection to the leader, server ${leader}: ${cause}. If it happens again, read the log of that server`,
  leaderSilent: ({ leader, ticks }) =>
    `received nothing from the leader, server ${leader}, for ${ticks} ticks. Check its processor and the network`,
  leaderSilentToQuorum: ({ leader, silentMs }) =>
    `received nothing from the leader, server ${leader}, for ${silentMs} ms, and a quorum does not hear it either. Check its machine and the network. If it has only paused, a higher leaderTimeoutMs keeps it`,
  packetMalformed: ({ leader, cause }) =>
    `the leader, server ${leader}, sent a malformed packet: ${cause}. ${report}`,
  packetUnexpected: ({ type, phase }) =>
    `the leader sent a packet of type ${type}, which is not allowed in the phase "${phase}". ${report}`,
  epochOutdated: ({ epoch, acceptedEpoch }) =>
    `the leader's epoch ${epoch} is earlier than epoch ${acceptedEpoch}, which this server has accepted. ${checkDisks}`,
  epochInvalid: ({ epoch }) => `the leader's epoch ${epoch} is out of range. ${report}`,
  syncInvalid: ({ sync, zxid }) =>
    `the leader sent ${sync} with zxid ${formatZxid(zxid)}, which is not valid for this server. ${report}`,
  snapshotTooLarge: ({ leader }) =>
    `the snapshot from the leader, server ${leader}, is larger or takes longer than allowed. Check the network, and the load of the leader`,
  historyDamaged: () =>
    'the leader sent only the latest transactions, but the data of this server is damaged: it will ask for a snapshot',
  snapshotNeeded: ({ leader, zxid }) =>
    `the tree differs from the digests of leader ${leader} since transaction ${formatZxid(zxid)}: the server asks for a snapshot`,
  historyDifferent: ({ zxid }) =>
    `the data of this server differs from the leader's at ${formatZxid(zxid)}: it will get a snapshot`,
  truncateFailed: () =>
    "the transaction log cannot be truncated at the leader's zxid: this server will ask for a snapshot",
  historyNotWritten: ({ cause }) =>
    `the transactions of the leader could not be written to disk: ${withDiskAdvice(cause)}`,
  proposalsMissing: ({ lastZxid, zxid }) =>
    `the leader skipped transactions: ${formatZxid(zxid)} came after ${formatZxid(lastZxid)}. ${report}`,
  commitUnexpected: ({ zxid, oldestZxid }) =>
    oldestZxid === -1
      ? `the leader committed ${formatZxid(zxid)}, which it had not proposed. ${report}`
      : `the leader committed ${formatZxid(zxid)} before the older ${formatZxid(oldestZxid)}. ${report}`,
  commitsMissing: () => `the leader sent too many proposals without a commit. ${report}`,
  configurationInvalid: () =>
    `the leader proposed a configuration that cannot be parsed. ${report}`,
  membersChanged: () => 'a reconfiguration changed the leader or the role of this server',
  handedOver: ({ leader, successor }) =>
    `the leader, server ${leader}, has handed over to server ${successor}`,
  steppedDown: () => 'an operator has asked for another leader',
  epochTimeout: () =>
    'no quorum of servers connected to this leader in time. If it happens again, check that they reach its quorum port',
  syncTimeout: () =>
    'the synchronisation of a quorum of servers made no progress. If it happens again, check the network, its MTU and the disks; beside ZooKeeper, raise initLimit',
  lossAccepted: () => 'acceptLossAutomatically needs another election',
  followerPreferred: ({ follower }) => `server ${follower} has a higher leaderPriority`,
  diskStuck: ({ waitedMs }) =>
    `the disk does not keep up: a write of the transaction log or of an epoch has waited ${waitedMs} ms. Check the disk. This server takes part again when it has caught up`,
  quorumLost: () =>
    'this leader lost its quorum: too few followers are in sync. Check the network, and the other members',
  leaderTooSlow: () =>
    'a packet of this leader has waited most of syncLimit for the answers of a quorum, so it lets another member lead. Check its network link, and the disks of its followers',
  voterLooking: ({ voter }) => `server ${voter} is looking for a leader again`,
  voterAhead: ({ voter, epoch, zxid }) =>
    `server ${voter} has newer transactions: epoch ${epoch}, zxid ${formatZxid(zxid)}`,
  laterEpoch: ({ voter, epoch }) =>
    `server ${voter} has accepted epoch ${epoch} and can only join a later one: an election starts it`,
  resigned: () => 'a reconfiguration designated another leader',
  historyLost: () =>
    `a voter knows that this server has had more than its files contain, or has no server.N line for it: another voter has to lead. ${checkDisks}`,
  treeDifferent: ({ zxid }) =>
    `the tree differs from the digest of transaction ${formatZxid(zxid)} in its own log: the server loads its files again. Check the memory of this machine, and report the fault`,
  zxidsExhausted: () => 'the epoch has no zxids left: an election starts the next epoch',
  epochsExhausted: () =>
    'there is no epoch after the current one. Copy the data into a new ensemble',
  listenFailed: listenFailureText,
  storageFailed: ({ cause }) => withDiskAdvice(cause),
};

function listenFailureText({ purpose, host, port, cause }: ListenFailure): string {
  const advice = listenAdvice.get(cause);
  const why = advice === undefined ? cause : `${cause}, ${advice}`;
  return `Cannot listen for ${peersOf[purpose]} on ${host}:${port}: ${why}`;
}

const peersOf: Readonly<Record<ListenFailure['purpose'], string>> = {
  election: 'election messages',
  learners: 'followers',
  observers: 'observers',
};

const unknownName =
  "the host name cannot be resolved; correct this server's server.N line, or set quorumListenOnAllIPs=true if its name is only known once it runs";

/** Cause and remedy by the system's error code. */
const listenAdvice: ReadonlyMap<string, string> = new Map([
  [
    'EADDRINUSE',
    'another process uses the port; stop it, or change the port in the server.N line on every server',
  ],
  [
    'EADDRNOTAVAIL',
    "the address is not one of this machine; correct this server's server.N line or its myid, or set quorumListenOnAllIPs=true",
  ],
  ['EACCES', 'this user may not use the port; choose one above 1023'],
  ['ENOTFOUND', unknownName],
  ['EAI_AGAIN', unknownName],
]);
