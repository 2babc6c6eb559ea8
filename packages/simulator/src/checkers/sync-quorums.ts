import { demand, type Route } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import { type EnsembleMember, electionPort, quorumPort } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';

/**
 * Checks that a `sync` is answered only after a leader has received bytes that a quorum has sent
 * since the request. Otherwise another leader may have committed writes before it.
 */
export class SyncQuorums {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  readonly #allowances: Allowances;
  /** By leader and learner: when the newest bytes that have arrived were sent. */
  readonly #heard = new Map<string, Map<string, number>>();
  #changedMs = Number.NEGATIVE_INFINITY;

  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    allowances: Allowances,
  ) {
    this.#allowances = allowances;
    this.#members = members;
    this.#configurations = configurations;
  }

  /** See `PeerFabric.onDelivered`. */
  onDelivered({ from, to, port, isFromDialler }: Route, sentMs: number): void {
    if (!isFromDialler || !isQuorumPort(port)) return;
    const learners = this.#heard.get(to) ?? new Map<string, number>();
    this.#heard.set(to, learners.set(from, Math.max(sentMs, learners.get(from) ?? 0)));
  }

  /** Records a change of the configuration. Syncs from before it may need either quorum. */
  onMembersChanged(nowMs: number): void {
    this.#changedMs = nowMs;
  }

  /** @throws Violation when a sync that was sent at `sentMs` must not be answered yet */
  onAnswered(connection: string, sentMs: number): void {
    const isConfirmed = this.#members.some((leader) => {
      const heard = this.#heard.get(leader.host);
      const ids = this.#members
        .filter((each) => each === leader || (heard?.get(each.host) ?? 0) >= sentMs)
        .map(({ id }) => id);
      return [this.#configurations, ...this.#configurations.otherLists].some((each) =>
        each.isQuorum(ids),
      );
    });
    if (isConfirmed) return;
    const isAllowed = sentMs <= this.#changedMs && this.#allowances.allow('sync-across-reconfig');
    demand(isAllowed, 'a quorum confirms every sync', () => {
      return `${connection} is answered, but no leader has heard a quorum since ${sentMs} ms`;
    });
  }
}

/** Whether a leader listens on this port, before or after reconfigurations. */
function isQuorumPort(port: number): boolean {
  return port >= quorumPort && port < electionPort;
}
