import type { ClusterEvent, ClusterHealth } from '@meerkat/api';

/** A server's knowledge of itself and of its ensemble. */
export interface MemberFacts {
  /** 0 for a standalone server. */
  readonly id: number;
  /** The configuration in force, then a proposed one, as texts; none for a standalone server. */
  readonly configurations: readonly string[];
  /** The leader that it serves with; null if there is none. */
  readonly leaderId: number | null;
  /** Milliseconds since 1970; null while it has a leader. */
  readonly leaderlessSinceMs: number | null;
  /** The reasons of its wait; absent while it is listed and has a leader. */
  readonly wait?: ClusterHealth['wait'];
  /** Absent while it does not serve. */
  readonly access?: ClusterHealth['access'];
  /** The address of its client port; null for all addresses. */
  readonly clientHost: string | null;
  readonly clientPort: number | null;
  readonly secureClientPort: number | null;
  /** Null until the admin server listens. */
  readonly adminPort: number | null;
  readonly tickTimeMs: number;
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
}
