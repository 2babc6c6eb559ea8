/**
 * The exceptions to the promises that the checkers state. A checker asks `Allowances.allow` for one
 * by its id. An id never changes.
 */
import type { Allowance } from './allowance.ts';

export const allowanceTable: Readonly<Record<AllowanceId, Allowance>> = {
  // Known faults. One more has no allowance, so a seed can fail: with `--harm`, a short session
  // ends while its client waits at a cut-off leader.
  'leader-without-timers': {
    reason:
      'A leader whose timers do not run renews no lease, and is replaced only after ' +
      '`syncLimit`. It may cost as many sessions and connections as an outage of the whole ' +
      'network.',
    isKnownFault: true,
    pinned: 'pinned/harm',
  },
  'late-vote-with-other-lines': {
    reason:
      'While `server.N` lines differ, a follower may wait on a forgotten stream until ' +
      '`syncLimit`. Holders of locks avoid that follower, so the count is that of their ' +
      'detours.',
    isKnownFault: true,
    pinned: 'pinned/liveness',
  },

  // Disks
  'damaged-disk-in-quorum': {
    reason:
      'An acknowledgement still counts for a quorum after the disk behind it was lost or damaged.',
    pinned: 'pinned/disks',
  },
  'damaged-record-hides-history': {
    reason:
      'A damaged record hides the records behind it from the checker, which then finds less ' +
      'than a member has promised.',
    pinned: 'pinned/disks',
  },
  'damaged-history-id': {
    reason: 'A member with a damaged `historyId` may have read the copy beside its logs.',
    pinned: 'pinned/disks',
  },
  'damaged-chain': {
    reason: 'A member that loses a log, and also the lines of its chain for it, cannot miss it.',
    pinned: 'pinned/disks',
  },
  'damaged-log-after-cut': {
    reason: 'A damaged record may have any zxid, also one beyond a TRUNC or a SNAP.',
    pinned: 'pinned/disks',
  },
  'digest-mismatch-on-damaged-disk': {
    reason:
      'A member counts digest mismatches while it reads a damaged disk. It does not serve that ' +
      'state.',
    pinned: 'regressions/hidden-gaps',
  },
  'trunc-into-snapshot': {
    reason:
      'A leader sends a snapshot before it has a quorum, without the logs before it. A later ' +
      'TRUNC into that snapshot makes the learner distrust an intact disk.',
    pinned: 'pinned/disks',
  },
  'snapshot-of-missed-epoch': {
    reason:
      'A snapshot of the start of an epoch does not name its last transaction. A leader that has ' +
      'only that cannot tell whether a learner that has missed the epoch has the same history. ' +
      'Nor can a leader whose record of forks an old release has dropped.',
    pinned: 'regressions/same-history',
  },
  'snapshot-without-digests': {
    reason:
      'No voter remembers an observer. If its files have no history id and digests are off, ' +
      'nothing shows that their zxids are those of this ensemble.',
    pinned: 'regressions/same-history',
  },
  'snapshot-after-wrong-digest': {
    reason:
      'A learner whose last proposal has a wrongly predicted digest reports that one, so its ' +
      "history seems to differ from the leader's.",
    pinned: 'regressions/different-trees',
  },
  'zookeeper-names-its-tree': {
    reason:
      'ZooKeeper names the zxid of its tree in a vote and in ACKEPOCH, also if its log is not ' +
      'durable that far.',
    pinned: 'pinned/disks',
  },
  'fork-beside-zookeeper': {
    reason:
      'A leader that runs ZooKeeper admits any history. A member with a wrong disk ends its link ' +
      'only when the digest of a TRUNC shows the fork.',
    pinned: 'pinned/disks',
  },

  // Leaders and configurations
  'vote-while-storing': {
    reason:
      'A member may pass on a configuration from another vote while it stores that configuration.',
    pinned: 'pinned/leaders',
  },
  'configuration-without-transaction': {
    reason:
      'An epoch can begin with a configuration whose transaction is lost. A member reads it ' +
      'from its configuration file, which a recovered copy does not have.',
    pinned: 'pinned/leaders',
  },
  'former-voter-leads': {
    reason:
      'A former voter may lead once, to activate the configuration that excludes it, or because ' +
      'it has missed that commit.',
    pinned: 'pinned/leaders',
  },
  'new-lines-after-accepted-loss': {
    reason:
      'After `accept-loss`, a leader with new `server.N` lines needs no quorum of the old lines.',
    pinned: 'pinned/leaders',
  },
  'late-leader-of-old-epoch': {
    reason:
      'A leader that begins to serve after the leader of a later epoch lacks the commits of ' +
      'that epoch.',
    pinned: 'pinned/leaders',
  },
  'configuration-mtime': {
    reason:
      'Each member sets the `mtime` of `/zookeeper/config` when it activates a configuration.',
    pinned: 'pinned/leaders',
  },

  // Requests and watches
  'write-after-handshake': {
    reason:
      'A write of an old connection may be committed after a later handshake is answered, until ' +
      'the new connection is served.',
    pinned: 'pinned/requests',
  },
  'write-after-lost-move': {
    reason:
      'A write of an old connection may be proposed after a later handshake is answered, if an ' +
      'election has lost the move of the session.',
    pinned: 'pinned/requests',
  },
  'refused-reconfig': {
    reason:
      'A leader refuses a valid reconfiguration while another one is in progress, or if the new ' +
      'voters have no quorum.',
    pinned: 'pinned/requests',
  },
  'moved-session-behind-follower': {
    reason:
      'A follower forwards a request that always fails in the place of a write from an ' +
      'observer, if the session has moved.',
    pinned: 'pinned/requests',
  },
  'throttled-write': {
    reason: 'A leader with tight limits refuses valid writes while too many are uncommitted.',
    pinned: 'pinned/requests',
  },
  'greedy-write-refused': {
    reason:
      'A valid write of the greedy client may exceed a size limit, which the model does not have.',
    pinned: 'pinned/requests',
  },
  'greedy-read-refused': {
    reason:
      'The answer to a valid read of the greedy client may exceed a limit, which the model does ' +
      'not have.',
    pinned: 'pinned/requests',
  },
  'keeper-write-beside-zookeeper': {
    reason: 'A leader that runs ZooKeeper does not know the writes of ClickHouse Keeper.',
    pinned: 'pinned/requests',
  },
  'permission-before-arguments': {
    reason:
      'With `enableEagerACLCheck`, a member may refuse a write for its permission before it ' +
      'sees the bad arguments.',
    pinned: 'pinned/requests',
  },
  'uncommitted-read': {
    reason:
      'A member in read-only mode may show transactions that were never committed, as in ZooKeeper.',
    pinned: 'pinned/requests',
  },
  'no-replay-at-tight-limits': {
    reason:
      'A member with tight limits may keep too few transactions to replay the missed events of ' +
      'persistent watches.',
    pinned: 'pinned/requests',
  },
  'withheld-event': {
    reason:
      'A watch is used up by an event that an ACL withholds, so its client still believes in it.',
    pinned: 'pinned/requests',
  },

  // Time and availability
  'leader-heard-on-one-stream': {
    reason:
      'After a short silence, a leader can be heard on one stream while TCP backs off on the ' +
      'other. Writes then pause for 3.3 s instead of 3 s.',
    pinned: 'pinned/harm',
  },
  'elections-after-outage': {
    reason:
      'After an outage of the whole network, the streams resume at different times, so one ' +
      'election may not be enough.',
    pinned: 'pinned/harm',
  },
  'leader-needs-slow-member': {
    reason:
      'A leader that is cut off from a part of the healthy quorum stays, even if it is slow or ' +
      'needs a slow follower. Writes then take as long as that member does.',
    pinned: 'pinned/liveness',
  },
  'syncs-outlast-init-limit': {
    reason:
      'A member joins with about ten syncs. If they outlast `initLimit`, it stays out, and so do ' +
      'the members that need it for a quorum.',
    pinned: 'pinned/availability',
  },
  'paused-hold': {
    reason: 'A paused member cannot close a held handshake or connection in time.',
    pinned: 'pinned/availability',
  },
  'hold-beside-zookeeper': {
    reason:
      'Without a lease, a member does not know when its leader has last heard of a session. So a ' +
      'hold can leave a client less than a third of its timeout.',
    pinned: 'pinned/availability',
  },
  'no-lease-beside-zookeeper': {
    reason:
      'ZooKeeper grants no lease, so a member that depends on it may answer a client whose ' +
      'session has expired.',
    pinned: 'pinned/availability',
  },
  'full-request-throttle': {
    reason:
      '`request_throttle_max_requests` asks for one queue, in which a greedy client delays the ' +
      'others until they disconnect.',
    pinned: 'pinned/availability',
  },
  'new-session-password': {
    reason:
      'When the last member that runs ZooKeeper leaves, each client reconnects once, to get a ' +
      'password that does not follow from its session id. One that joins waits for the change ' +
      'back, which can outlast `initLimit`, and then tries again.',
    pinned: 'pinned/availability',
  },
  'small-observer-master-limit': {
    reason:
      'A burst of writes can exceed a small `observerMaster.sizeLimit`, which ends the link to ' +
      'an observer without any fault.',
    pinned: 'pinned/availability',
  },
  'zxids-exhausted': {
    reason:
      'A leader that has used up the zxids of its epoch ends its role and its connections ' +
      'without any fault.',
    pinned: 'pinned/availability',
  },
  'claim-after-fault': {
    reason:
      'A holder that could not hear its member may claim a lost lease for one session timeout.',
    pinned: 'pinned/recipes',
  },
  'claim-after-block': {
    reason:
      "With `lostWhen: 'expired'`, a holder whose session an operator has ended may claim its " +
      'lease for a third of the timeout.',
    pinned: 'pinned/recipes',
  },
};

export const allowanceIds: readonly AllowanceId[] = Object.keys(allowanceTable) as AllowanceId[];

export type AllowanceId =
  | 'leader-without-timers'
  | 'late-vote-with-other-lines'
  | 'damaged-disk-in-quorum'
  | 'damaged-record-hides-history'
  | 'damaged-history-id'
  | 'damaged-chain'
  | 'damaged-log-after-cut'
  | 'digest-mismatch-on-damaged-disk'
  | 'trunc-into-snapshot'
  | 'snapshot-of-missed-epoch'
  | 'snapshot-without-digests'
  | 'snapshot-after-wrong-digest'
  | 'zookeeper-names-its-tree'
  | 'fork-beside-zookeeper'
  | 'vote-while-storing'
  | 'configuration-without-transaction'
  | 'former-voter-leads'
  | 'new-lines-after-accepted-loss'
  | 'late-leader-of-old-epoch'
  | 'configuration-mtime'
  | 'write-after-handshake'
  | 'write-after-lost-move'
  | 'refused-reconfig'
  | 'moved-session-behind-follower'
  | 'throttled-write'
  | 'greedy-write-refused'
  | 'greedy-read-refused'
  | 'keeper-write-beside-zookeeper'
  | 'permission-before-arguments'
  | 'uncommitted-read'
  | 'no-replay-at-tight-limits'
  | 'withheld-event'
  | 'leader-heard-on-one-stream'
  | 'elections-after-outage'
  | 'leader-needs-slow-member'
  | 'syncs-outlast-init-limit'
  | 'paused-hold'
  | 'hold-beside-zookeeper'
  | 'no-lease-beside-zookeeper'
  | 'full-request-throttle'
  | 'new-session-password'
  | 'small-observer-master-limit'
  | 'zxids-exhausted'
  | 'claim-after-fault'
  | 'claim-after-block';
