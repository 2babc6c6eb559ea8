import type { SeededRandom } from '@meerkat/world';

/** The members besides the voters, and the kind of sessions, as drawn from a seed. */
export interface DrawnRoles {
  /** Members that do not vote. */
  readonly observers: number;
  /** Whether observers follow followers, at `observerMasterPort`, and not the leader. */
  readonly observerMasters: boolean;
  /** Whether new sessions are local, `localSessionsEnabled`. */
  readonly localSessions: boolean;
  /**
   * Whether a local session becomes global with its first ephemeral znode. If not, clients create
   * no ephemeral znodes.
   */
  readonly localSessionsUpgrading: boolean;
  /**
   * Whether members without a leader serve reads, `readonlymode.enabled`; half of the clients
   * accept that.
   */
  readonly readOnly: boolean;
  /** Whether observers that serve keep writing logs and snapshots, `syncEnabled`. */
  readonly observerLogs: boolean;
}

/** An ensemble of voters alone. */
export const plainRoles: DrawnRoles = {
  observers: 0,
  observerMasters: false,
  localSessions: false,
  localSessionsUpgrading: false,
  readOnly: false,
  observerLogs: true,
};

/**
 * Draws the roles from a separate random sequence, so that additions here do not change the rest of
 * a seed.
 */
export function drawRoles(random: SeededRandom): DrawnRoles {
  const observers = [0, 0, 0, 1, 1, 2][random.below(6)] ?? 0;
  const observerMasters = observers > 0 && random.percent(50);
  const localSessions = random.percent(20);
  return {
    observers,
    observerMasters,
    localSessions,
    localSessionsUpgrading: localSessions && random.percent(75),
    readOnly: localSessions && random.percent(60),
    observerLogs: random.percent(60),
  };
}
