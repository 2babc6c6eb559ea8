/**
 * Reconfigurations on the leader (`PrepRequestProcessor.pRequest2Txn`, `Leader.tryToCommit`). One
 * runs at a time. The new configuration counts for quorums from its proposal, and is in force from
 * its commit.
 */

import { assert, ErrorCode, type ReconfigRequest, utf8Bytes, type Zxid } from '@meerkat/protocol';
import { electionMessageLimits } from '../../base/limits.ts';
import { formatQuorumConfig, type QuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import {
  designatedLeader,
  hasConnectedQuorum,
  isReconfigRefusal,
  isSameQuorumAddress,
  reconfigured,
  withVersion,
} from '../../quorum/reconfigure.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'membership' | 'member'>;

export class LeaderMembership {
  /** The zxid of the reconfiguration in progress; null when there is none. */
  zxid: Zxid | null = null;
  /** Whether the configuration in force gives this leader other addresses than it listens on. */
  hasMoved = false;
  readonly #context: Context;
  /** The configuration of the reconfiguration that is being prepared. */
  #candidate: QuorumConfig | null = null;

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Checks a reconfig request.
   *
   * @param version the zxid of its transaction
   * @param synced the learners that have the leader's history
   * @returns the text of the new configuration, or why the request fails
   */
  reconfigure(
    request: ReconfigRequest,
    version: Zxid,
    synced: readonly number[],
  ): string | ErrorCode {
    const { membership, ensemble } = this.#context;
    if (membership.isChanging) return ErrorCode.reconfigInProgress;
    const { standaloneEnabled, election } = ensemble;
    const { multiAddressEnabled } = election;
    const outcome = reconfigured(membership.lastSeen, request, {
      standaloneEnabled,
      multiAddressEnabled,
    });
    if (isReconfigRefusal(outcome)) {
      this.#context.notice('reconfiguration refused', null, outcome.reason);
      return outcome.code;
    }
    const config = withVersion(outcome, version);
    const verifier = quorumVerifierOf(config, ensemble.oracle);
    if (!hasConnectedQuorum(verifier, ensemble.myId, synced)) return ErrorCode.newConfigNoQuorum;
    const text = formatQuorumConfig(config);
    const { configBytesMax } = electionMessageLimits;
    if (utf8Bytes(text) > configBytesMax) {
      const reason = `its text has ${utf8Bytes(text)} bytes, and a vote has room for ${configBytesMax}`;
      this.#context.notice('reconfiguration refused', null, reason);
      return ErrorCode.badArguments;
    }
    this.#candidate = config;
    return text;
  }

  /**
   * Records that the reconfiguration is proposed. The new configuration counts for quorums from now
   * on.
   */
  begin(zxid: Zxid): void {
    assert(this.#candidate !== null, 'a reconfiguration was asked for', zxid);
    this.#context.membership.propose(this.#candidate);
    this.#candidate = null;
    this.zxid = zxid;
  }

  /** Records that the reconfiguration is committed and applied. */
  finish(): void {
    assert(this.zxid !== null, 'a reconfiguration finishes after its proposal');
    this.zxid = null;
  }

  /**
   * Puts the proposed configuration in force.
   *
   * @param acked the last acknowledged zxid of each voter
   * @param zxid the zxid that the next leader must have
   * @returns the id of the next leader
   */
  activate(acked: ReadonlyMap<number, Zxid>, zxid: Zxid): number {
    const { membership, ensemble, view } = this.#context;
    const acks = new Set<number>();
    for (const [sid, last] of acked) if (last >= zxid) acks.add(sid);
    const leaderAddresses = view.member(ensemble.myId)?.addresses ?? [];
    const leader = designatedLeader({
      leaderId: ensemble.myId,
      leaderAddresses,
      oldConfig: membership.current,
      newConfig: membership.lastSeen,
      acks,
      laterAcks: laterAcks(acked, zxid),
    });
    const change = membership.activate(membership.lastSeen);
    const addresses = membership.current.members.get(ensemble.myId)?.addresses ?? [];
    this.hasMoved = !isSameQuorumAddress(addresses, leaderAddresses);
    if (change !== null) this.#context.member.onMembersChanged(change);
    return leader;
  }
}

/**
 * The voters that have acknowledged each transaction after `zxid`: the next leader should have as
 * many of them as possible. An acknowledgement covers all earlier transactions, so there is one set
 * for each distinct last acknowledgement.
 */
function laterAcks(acked: ReadonlyMap<number, Zxid>, zxid: Zxid): ReadonlySet<number>[] {
  const lasts = [...new Set(acked.values())].filter((last) => last > zxid).sort((a, b) => a - b);
  const hasUpTo = (zxidOf: Zxid): Set<number> =>
    new Set([...acked].filter(([, last]) => last >= zxidOf).map(([sid]) => sid));
  return lasts.map(hasUpTo);
}
