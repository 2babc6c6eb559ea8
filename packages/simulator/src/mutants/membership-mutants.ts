import type { Mutant } from './mutant.ts';

/** Deliberate faults in how the members of an ensemble change. */
export const membershipMutants: readonly Mutant[] = [
  {
    name: 'reconfig-counts-old-quorum-only',
    fault: 'a reconfiguration is committed by a quorum of the old voters alone',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/leader/commit-rule.ts',
    find: 'const both = asZxid(agreedNumber(acked, view));',
    replace: 'const both = asZxid(agreedNumber(acked, new QuorumView(view.current)));',
  },
  {
    name: 'reconfig-counts-new-quorum-only',
    fault: 'a reconfiguration is committed by a quorum of the new voters alone',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/leader/commit-rule.ts',
    find: 'const both = asZxid(agreedNumber(acked, view));',
    replace:
      'const both = asZxid(agreedNumber(acked, view.lastSeen === null ? view : new QuorumView(view.lastSeen)));',
  },
  {
    name: 'joint-quorum-left-out',
    fault: 'a configuration that was proposed, and may be active elsewhere, does not count',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/quorum/quorum-view.ts',
    find: 'isPending ? [current, lastSeen] : [current]',
    replace: '[current]',
  },
  {
    name: 'new-config-served-before-commit',
    fault: 'a learner that joins during a reconfiguration serves with the proposed configuration',
    detectedBy: {
      script: 'membership.test.ts',
      test: 'a learner that joins during a change serves with the active configuration, also via a follower',
    },
    file: 'engine/replication/leader/learner-admission.ts',
    find: 'this.#leader.isEstablished ? current : lastSeen',
    replace: 'lastSeen',
  },
  {
    name: 'removed-leader-stays',
    fault: 'a removed leader keeps leading',
    detectedBy: { violation: 'an isolated member stops serving' },
    file: 'engine/replication/leader/leader-membership.ts',
    find: 'return leader;',
    replace: 'return ensemble.myId;',
  },
  {
    name: 'reconfig-version-not-checked',
    fault: 'a reconfiguration is accepted regardless of its expected version',
    detectedBy: { violation: 'the result of a write follows from the previous state' },
    file: 'engine/quorum/reconfigure.ts',
    find: 'if (curConfigId !== -1 && curConfigId !== lastSeen.version)',
    replace: 'if (curConfigId < -1)',
  },
  {
    name: 'observers-make-the-quorum',
    fault: 'observers that are being promoted count as connected voters',
    detectedBy: {
      script: 'membership.test.ts',
      test: 'observers do not make a quorum of the configuration that promotes them',
    },
    file: 'engine/replication/leader/leader-broadcast.ts',
    find: "stage >= LearnerStage.synced && type === 'participant'",
    replace: 'stage >= LearnerStage.synced',
  },
  {
    name: 'members-forgotten',
    fault: 'the proposed configuration is deleted before a restart can find the active one',
    detectedBy: {
      script: 'membership.test.ts',
      test: 'a member remembers its active configuration at every crash point',
    },
    file: 'engine/replication/state/membership.ts',
    find: 'this.#files.select(config);',
    replace: 'this.#removeNext(); this.#files.select(config);',
  },
  {
    name: 'moved-member-does-not-answer',
    fault: 'a member whose election address changes forgets the leader',
    detectedBy: {
      script: 'membership.test.ts',
      test: 'a follower that becomes a member listens for observers',
    },
    file: 'engine/replication/member.ts',
    find: 'this.#elector.election.continueFrom(former.election);',
    replace: '',
  },
  {
    name: 'dead-proposal-kept',
    fault: 'a member never discards a configuration that only it has proposed',
    detectedBy: {
      script: 'membership.test.ts',
      test: 'a member that proposed a change alone joins the others, which continued without it',
    },
    file: 'engine/replication/learner/learner-membership.ts',
    find: 'membership.discardProposed();',
    replace: '',
  },
  {
    name: 'joiner-forgets-version',
    fault: 'a snapshot of a member with new lines hides the reconfiguration in its data',
    detectedBy: {
      script: 'rejoining-members.test.ts',
      test: 'a removed leader with new lines does not undo its removal after a snapshot and a restart',
    },
    file: 'engine/replication/state/member-context.ts',
    find: 'this.isJoining ? tree.configVersion : 0',
    replace: '0',
  },
  {
    name: 'joiner-hides-removal',
    fault: 'a removed member with new lines does not tell the voters that have missed its removal',
    detectedBy: {
      script: 'rejoining-members.test.ts',
      test: 'a removed leader with new lines completes its removal, if each quorum has needed it',
    },
    file: 'engine/replication/member.ts',
    find: 'membership.readRemoval(configVersion)',
    replace: 'null',
  },
  {
    name: 'joiner-adopts-older',
    fault: 'a member with new lines adopts a configuration that is older than its data',
    detectedBy: {
      script: 'rejoining-members.test.ts',
      test: 'a member with new lines and old data does not return to a replaced configuration',
    },
    file: 'engine/replication/member.ts',
    find: 'membership.readRemoval(configVersion)',
    replace: '(membership.readRemoval(configVersion) ?? heard)',
  },
  {
    name: 'joiner-tells-strangers',
    fault: 'a removed member gives the configuration of its former ensemble to another one',
    detectedBy: {
      script: 'rejoining-members.test.ts',
      test: 'a removed member with new lines does not tell another history of its removal',
    },
    file: 'engine/replication/member.ts',
    find: '!trust.hasOwnHistory(vote)',
    replace: 'false',
  },
  {
    name: 'second-reconfig-taken',
    fault: 'a reconfiguration is accepted while another one is in progress',
    detectedBy: { violation: 'a member serves with the configuration that it has applied' },
    file: 'engine/replication/leader/leader-membership.ts',
    find: 'if (membership.isChanging)',
    replace: 'if (false)',
  },
];
