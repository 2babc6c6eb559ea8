import { formatQuorumConfig } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';
import type { ModelHistory } from './model-history.ts';

/**
 * Compares the configurations that members report with the committed ones, and updates the model's
 * `/zookeeper/config`. Checks nothing when the members never change.
 */
export class MembershipChecker {
  readonly #configurations: Configurations;
  readonly #history: ModelHistory;
  readonly #mayChange: boolean;

  /**
   * @param text the initial configuration
   * @param mayChange whether reconfiguration is enabled
   */
  constructor(
    configurations: Configurations,
    history: ModelHistory,
    text: string,
    mayChange: boolean,
  ) {
    this.#configurations = configurations;
    this.#history = history;
    this.#mayChange = mayChange;
    if (mayChange) history.configure(0, text);
  }

  /**
   * Handles the commit of the newest transaction. Returns the members that it activates; null if it
   * is not a reconfiguration.
   */
  onCommitted(nowMs: number): string | null {
    const { write, err, body, zxid } = this.#history.last;
    if (write?.kind !== 'reconfig' || err !== 0) return null;
    const { data } = body as { readonly data: string };
    this.#configurations.onCommitted(zxid, data, nowMs);
    return data;
  }

  /** Whether a committed transaction has changed the members. */
  isChange(zxid: number): boolean {
    const version = this.#history.of(zxid);
    return version?.write?.kind === 'reconfig' && version.err === 0;
  }

  /**
   * Checks a member after the turn in which it applied a reconfiguration.
   * @throws Violation when it serves with an older configuration
   */
  checkInForce({ id, isServing, isPaused, members }: EnsembleMember, zxid: number): void {
    if (!isServing || isPaused || members === null) return;
    demand(
      members.version >= zxid,
      'a member serves with the configuration that it has applied',
      () => {
        return `${id} has applied ${formatZxid(zxid)} and serves with ${formatZxid(members.version)}`;
      },
    );
  }

  /**
   * A member says that a configuration is in force.
   * @throws Violation when that is impossible
   */
  onTold(member: EnsembleMember, text: string): void {
    if (this.#mayChange) this.#configurations.onTold(member.id, text);
  }

  /**
   * Records that a member serves with its configuration.
   *
   * @param newEpoch the epoch that it starts to lead, which can begin with a new configuration;
   *   else 0
   * @throws Violation when the configuration is not committed
   */
  onServing({ id, members }: EnsembleMember, newEpoch = 0): void {
    if (!this.#mayChange || members === null) return;
    if (newEpoch > 0) {
      const epochZxid = newEpoch * 2 ** 32;
      const text = formatQuorumConfig(members);
      if (this.#configurations.onEpoch(epochZxid, text)) this.#history.configure(epochZxid, text);
    }
    this.#configurations.onServing(id, members.version);
  }
}
