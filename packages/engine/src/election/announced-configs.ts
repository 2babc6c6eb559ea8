/**
 * Compares the configurations in other servers' votes with this member's own
 * (`FastLeaderElection.WorkerReceiver`). A different one with the same version is a mistake in a
 * configuration file or a change by restarts, and is logged.
 */
import { configDifference } from '../quorum/config-difference.ts';
import { QuorumConfigError } from '../quorum/member.ts';
import {
  formatQuorumConfig,
  isVoter,
  parseQuorumConfig,
  type QuorumConfig,
} from '../quorum/quorum-config.ts';
import { type QuorumVerifier, quorumVerifierOf } from '../quorum/quorum-verifier.ts';
import type { ElectionNotice } from './election-notice.ts';

export class AnnouncedConfigs {
  readonly #onNotice: (notice: ElectionNotice) => void;
  #own: QuorumConfig;
  #ownText: string;
  /** The voters whose last vote had this member's version, but another list, with that list. */
  readonly #differing = new Map<number, QuorumVerifier>();

  constructor(own: QuorumConfig, onNotice: (notice: ElectionNotice) => void) {
    this.#onNotice = onNotice;
    this.#own = own;
    this.#ownText = formatQuorumConfig(own);
  }

  /** The text of this member's own configuration, as in its votes. */
  get ownText(): string {
    return this.#ownText;
  }

  /** Sets this member's own configuration. */
  setOwn(own: QuorumConfig): void {
    if (own !== this.#own) this.#differing.clear();
    this.#own = own;
    this.#ownText = formatQuorumConfig(own);
  }

  /** Whether a voter has announced another list than this member's. */
  differsAt(sid: number): boolean {
    return this.#differing.has(sid);
  }

  /** Returns the weight of a candidate in the other list that a voter has announced; else 0. */
  weightAt(sid: number, candidate: number): number {
    const list = this.#differing.get(sid);
    return list !== undefined && isVoter(list.config, candidate) ? list.weightOf(candidate) : 0;
  }

  /**
   * Handles the configuration in a server's vote.
   *
   * @param text null when the vote has none
   * @returns the configuration if it is not this member's, and not older; else null
   */
  take(sid: number, text: string | null): QuorumConfig | null {
    this.#differing.delete(sid);
    if (text === null || text === this.#ownText) return null;
    try {
      const config = parseQuorumConfig(text);
      if (config.version === this.#own.version) this.#compare(sid, config);
      if (config.version >= this.#own.version) return config;
    } catch (error) {
      if (!(error instanceof QuorumConfigError)) throw error;
      const said = `ignored the configuration of server ${sid}: ${error.message}`;
      this.#onNotice({ kind: 'malformed configuration', sid, text: said });
    }
    return null;
  }

  /**
   * Members with different configurations may elect no leader, or two. The operator has to know.
   */
  #compare(sid: number, theirs: QuorumConfig): void {
    const difference = configDifference(this.#own, theirs);
    if (difference === null) return;
    if (isVoter(this.#own, sid)) this.#differing.set(sid, quorumVerifierOf(theirs, null));
    const text = `the configuration of server ${sid} differs: ${difference}. Use the same server.N lines, groups and weights on all servers`;
    this.#onNotice({ kind: 'other configuration', sid, text });
  }
}
