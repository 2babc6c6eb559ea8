/**
 * Compares the configurations in other servers' votes with this member's own
 * (`FastLeaderElection.WorkerReceiver`). A different one with the same version is a mistake in a
 * configuration file, and is logged. Remembers the servers that still have the list from before a
 * voter was added by restarts.
 */
import { configDifference } from '../quorum/config-difference.ts';
import { QuorumConfigError } from '../quorum/member.ts';
import {
  formatQuorumConfig,
  isVoter,
  parseQuorumConfig,
  type QuorumConfig,
  votersOf,
} from '../quorum/quorum-config.ts';
import type { ElectionNotice } from './election-notice.ts';

export class AnnouncedConfigs {
  readonly #onNotice: (notice: ElectionNotice) => void;
  #own: QuorumConfig;
  #ownText: string;
  /** The voters whose last vote had this member's list without one voter, and that voter. */
  readonly #missing = new Map<number, number>();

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
    if (own !== this.#own) this.#missing.clear();
    this.#own = own;
    this.#ownText = formatQuorumConfig(own);
  }

  /** Returns the only voter that the list of a server lacks; null for any other list. */
  missingAt(sid: number): number | null {
    return this.#missing.get(sid) ?? null;
  }

  /** Whether a voter has a list that lacks only `id`. */
  isMissing(id: number): boolean {
    return [...this.#missing.values()].includes(id);
  }

  /**
   * Handles the configuration in a server's vote.
   *
   * @param text null when the vote has none
   * @returns the configuration if it is newer than this member's; else null
   */
  take(sid: number, text: string | null): QuorumConfig | null {
    this.#missing.delete(sid);
    if (text === null || text === this.#ownText) return null;
    try {
      const config = parseQuorumConfig(text);
      if (config.version > this.#own.version) return config;
      if (config.version === this.#own.version) this.#compare(sid, config);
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
    const missing = isVoter(this.#own, sid) ? onlyMissingVoter(this.#own, theirs) : null;
    if (missing !== null) this.#missing.set(sid, missing);
    const text = `the configuration of server ${sid} differs: ${difference}. Use the same server.N lines on all servers`;
    this.#onNotice({ kind: 'other configuration', sid, text });
  }
}

/**
 * Returns the voter of `own` that `theirs` lacks, if their voters differ in nothing else. Each
 * majority of one then overlaps with each majority of the other.
 */
function onlyMissingVoter(own: QuorumConfig, theirs: QuorumConfig): number | null {
  if (own.groups !== null || theirs.groups !== null) return null;
  const [missing = null, ...more] = votersOf(own).filter((id) => !isVoter(theirs, id));
  return more.length === 0 && votersOf(theirs).every((id) => isVoter(own, id)) ? missing : null;
}
