import type { MemberFacts } from '../base/sample.ts';
import type { Visitor } from '../base/visitor.ts';

/** The queries about this member of the cluster. */
export interface ClusterQueries {
  /** The current facts, the answer to `srvr`, and the figures that `mntr` has for members. */
  ownReport(): { facts: MemberFacts; srvr: string; figures: ReadonlyMap<string, number> };
  /** The answer to `conf`. */
  ownSettings(): string;
  /** The znode with the largest child list; null if there is none or the visitor cannot read it. */
  largestParent(visitor: Visitor): string | null;
}
