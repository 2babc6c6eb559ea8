/**
 * The configurations that this member knows (`QuorumPeer.setQuorumVerifier`,
 * `setLastSeenQuorumVerifier`): the one in force, and the last proposed one. Owns their files,
 * `<zoo.cfg>.dynamic.<version>` and `<zoo.cfg>.dynamic.next`.
 *
 * With `reconfigEnabled=false`, the configuration of zoo.cfg stays in force until the process ends.
 */
import { assert, decodeUtf8, utf8 } from '@meerkat/protocol';
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { Disk, DiskChanger } from '../../base/ports.ts';
import { isWildcardHost } from '../../quorum/host-text.ts';
import { QuorumConfigError, type QuorumMember } from '../../quorum/member.ts';
import {
  formatQuorumConfig,
  isSameQuorumConfig,
  parseQuorumConfig,
  type QuorumConfig,
} from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';

/** The effect of a new configuration on this member. */
export interface MembershipChange {
  readonly before: QuorumConfig;
  readonly now: QuorumConfig;
  /** Whether anything but the version differs. */
  readonly isDifferent: boolean;
}

/** Changes files in the order of its calls, possibly in the background. */
export interface MembershipFiles {
  change(action: (changer: DiskChanger) => void): void;
  /** Makes the next start find a configuration whose file is written. */
  select(config: QuorumConfig): void;
  /** Lets later transactions reach the log only after the changes so far. */
  putBeforeLog(): void;
}

export class Membership {
  /**
   * Whether a committed configuration is known to have listed this member. The files of a member
   * that is to be added have no version.
   */
  wasListed: boolean;
  readonly #ensemble: EnsembleConfig;
  readonly #disk: Disk;
  readonly #files: MembershipFiles;
  readonly #isChangeable: boolean;
  /** The version that a start finds in force once all changes are made. */
  #storedVersion: number;
  /** Whether the file of a proposal exists once all changes are made; null before the first. */
  #hasNext: boolean | null = null;
  /** The previous configuration. Members that were away may still use its addresses. */
  #former: QuorumConfig | null = null;
  /**
   * The last host of each other member that was no wildcard. A member may have `0.0.0.0` in its own
   * line, and as the first leader it puts that list in force on all members.
   */
  readonly #knownHosts = new Map<number, string>();
  #view: QuorumView;

  /**
   * @param isChangeable `reconfigEnabled`
   * @param files default: those of a stopped member, whose caller selects the configuration
   */
  constructor(
    ensemble: EnsembleConfig,
    disk: Disk,
    isChangeable: boolean,
    files?: MembershipFiles,
  ) {
    this.#files = files ?? { change: (action) => action(disk), select() {}, putBeforeLog() {} };
    this.#ensemble = ensemble;
    this.#disk = disk;
    this.#isChangeable = isChangeable;
    this.wasListed = ensemble.removedSelf !== null;
    this.#storedVersion = ensemble.members.version;
    this.#view = this.#newView(ensemble.members, isChangeable ? ensemble.proposedMembers : null);
  }

  /** The configuration in force. */
  get current(): QuorumConfig {
    return this.#view.current.config;
  }

  /** The last proposed configuration; the one in force when there is none. */
  get lastSeen(): QuorumConfig {
    return this.#view.lastSeen?.config ?? this.current;
  }

  /** The configurations that count for quorums. */
  get view(): QuorumView {
    return this.#view;
  }

  /** Whether a proposed configuration is not committed yet. */
  get isChanging(): boolean {
    return this.#view.lastSeen !== null;
  }

  get self(): QuorumMember | null {
    return this.current.members.get(this.#ensemble.myId) ?? null;
  }

  /** Records a proposed configuration. It counts for quorums from now on. */
  propose(config: QuorumConfig): void {
    if (!this.#isChangeable || config.version <= this.lastSeen.version) return;
    this.#write('next', fileText(config, true));
    this.#files.putBeforeLog();
    this.#hasNext = true;
    this.#view = this.#newView(this.current, config);
  }

  /**
   * Begins to store a committed configuration as the one in force, unless it has before. A member
   * waits for that before it answers the request: its operator may then start only the new members.
   */
  store(config: QuorumConfig): void {
    if (!this.#isChangeable || config.version <= this.#storedVersion) return;
    this.#storedVersion = config.version;
    // A file with the version in its name must not repeat it in the text
    // (`QuorumPeerConfig.parse`).
    this.#write(config.version.toString(16), fileText(config, false));
    this.#files.select(config);
  }

  /**
   * Reads the configuration of a version if it lacks this member, and `store` has written it, also
   * before this start. Returns null otherwise.
   *
   * @throws DiskError
   */
  readRemoval(version: number): QuorumConfig | null {
    const [{ dynamicFile, myId }, suffix] = [this.#ensemble, version.toString(16)];
    const bytes =
      dynamicFile === null ? null : this.#disk.readSmallFile(`${dynamicFile}.${suffix}`);
    const config =
      bytes && readConfigText(`${decodeUtf8(bytes, 0, bytes.length)}\nversion=${suffix}`);
    return config?.members.size && !config.members.has(myId) ? config : null;
  }

  /**
   * Puts a configuration in force. Until its files are durable, a start finds it as proposed.
   * @returns null when it, or a newer one, is in force already
   */
  activate(config: QuorumConfig): MembershipChange | null {
    if (!this.#isChangeable || config.version <= this.current.version) return null;
    const before = this.current;
    this.store(config);
    this.#former = before;
    this.#view = this.#newView(config, this.lastSeen);
    if (!this.isChanging) this.#removeNext();
    return { before, now: config, isDifferent: !hasSameMembers(before, config) };
  }

  /** Drops a proposed configuration that can never be committed, if there is one. */
  discardProposed(): void {
    this.#view = this.#newView(this.current, null);
    this.#removeNext();
  }

  /** @param proposed counts only if it is newer */
  #newView(config: QuorumConfig, proposed: QuorumConfig | null): QuorumView {
    this.wasListed ||= config.version > 0 && config.members.has(this.#ensemble.myId);
    assert(
      !this.#former || this.#former.version < config.version,
      'versions only rise',
      config.version,
    );
    const { oracle, myId } = this.#ensemble;
    for (const { id, addresses } of config.members.values()) {
      const named = addresses.find(({ host }) => !isWildcardHost(host));
      if (named !== undefined && id !== myId) this.#knownHosts.set(id, named.host);
    }
    const isPending = proposed !== null && proposed.version > config.version;
    const lastSeen = isPending ? quorumVerifierOf(proposed, oracle) : null;
    return new QuorumView(
      quorumVerifierOf(config, oracle),
      lastSeen,
      this.#former,
      this.#knownHosts,
    );
  }

  #write(suffix: string, text: string): void {
    const { dynamicFile } = this.#ensemble;
    if (dynamicFile === null) return;
    this.#files.change((disk) => disk.replaceSmallFile(`${dynamicFile}.${suffix}`, utf8(text)));
  }

  #removeNext(): void {
    const { dynamicFile } = this.#ensemble;
    if (dynamicFile === null) return;
    const path = `${dynamicFile}.next`;
    if (this.#hasNext ?? this.#disk.sizeBytes(path) >= 0)
      this.#files.change((disk) => disk.remove(path));
    this.#hasNext = false;
  }
}

/**
 * The text of a file, byte for byte that of a Java member: sorted lines, no newline at the end
 * (`writeDynamicConfig`).
 */
function fileText(config: QuorumConfig, hasVersion: boolean): string {
  const lines = formatQuorumConfig(config).split('\n');
  if (!hasVersion) lines.pop();
  return lines.sort().join('\n');
}

/** Whether two configurations differ in their versions only. */
function hasSameMembers(a: QuorumConfig, b: QuorumConfig): boolean {
  assert(a.version !== b.version || a === b, 'a version names one configuration', a.version);
  return isSameQuorumConfig({ ...a, version: -1 }, { ...b, version: -2 });
}

/** Parses a configuration; null when the text is none. */
export function readConfigText(text: string): QuorumConfig | null {
  try {
    return parseQuorumConfig(text);
  } catch (error) {
    if (error instanceof QuorumConfigError) return null;
    throw error;
  }
}
