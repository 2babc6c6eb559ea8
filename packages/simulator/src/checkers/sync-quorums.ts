import { demand, type Route } from '@meerkat/world';
import { type EnsembleMember, electionPort, quorumPort } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';

/**
 * Checks that a `sync` is answered only after a leader has received bytes that a quorum has sent
 * since the request. Otherwise another leader may have committed writes before it.
 */
export class SyncQuorums {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  /** By leader and learner: when the newest bytes that have arrived were sent. */
  readonly #heard = new Map<string, Map<string, number>>();

  constructor(members: readonly EnsembleMember[], configurations: Configurations) {
    this.#members = members;
    this.#configurations = configurations;
  }

  /** See `PeerFabric.onDelivered`. */
  onDelivered({ from, to, port, isFromDialler }: Route, sentMs: number): void {
    if (!isFromDialler || !isQuorumPort(port)) return;
    const learners = this.#heard.get(to) ?? new Map<string, number>();
    this.#heard.set(to, learners.set(from, Math.max(sentMs, learners.get(from) ?? 0)));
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
    demand(isConfirmed, 'a quorum confirms every sync', () => {
      return `${connection} is answered, but no leader has heard a quorum since ${sentMs} ms`;
    });
  }
}

/** Whether a leader listens on this port, before or after reconfigurations. */
function isQuorumPort(port: number): boolean {
  return port >= quorumPort && port < electionPort;
}
