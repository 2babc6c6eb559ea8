import {
  type DiskDone,
  parseQuorumConfig,
  type QuorumConfig,
  type QuorumMember,
} from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';
import { type SimulatedDisk, textOf } from '@meerkat/world';

/** The configurations that a member starts with. */
export interface StoredMembers {
  readonly members: QuorumConfig;
  /** A proposed configuration, which may be active on other members. */
  readonly proposed: QuorumConfig | null;
}

/**
 * A member's `zoo.cfg` and its dynamic files, as the server around the engine keeps them: first
 * `zoo.cfg` holds the members, later it names the file that does. The engine writes
 * `zoo.cfg.dynamic.*`.
 */
export class ConfigurationFiles {
  /** The folder, below the member's own. */
  readonly folder: string;
  readonly #path: string;
  /** By text. The checkers read the files at every vote. */
  readonly #parsed = new Map<string, QuorumConfig>();

  constructor(dataDir: string) {
    this.folder = `${dataDir}/conf`;
    this.#path = `${this.folder}/zoo.cfg`;
  }

  /** The dynamic file without its version, as passed to the engine. */
  get dynamicFile(): string {
    return `${this.#path}.dynamic`;
  }

  /** Writes the members into `zoo.cfg`, as an operator does. */
  write(disk: SimulatedDisk, lines: string): void {
    disk.place(this.#path, utf8(lines));
  }

  /** Returns the members in the files; null when there are none. */
  read(disk: SimulatedDisk): StoredMembers | null {
    const text = readText(disk, this.#path);
    if (text === null) return null;
    if (!text.startsWith(pointer)) return { members: this.#parse(text), proposed: null };
    const path = text.slice(pointer.length);
    const version = path.slice(path.lastIndexOf('.') + 1);
    const members = this.#parse(`${readText(disk, path)}\nversion=${version}`);
    return { members, proposed: this.readProposed(disk) };
  }

  /** Returns the proposed configuration; null when there is none. */
  readProposed(disk: SimulatedDisk): QuorumConfig | null {
    const text = readText(disk, `${this.dynamicFile}.next`);
    return text === null ? null : this.#parse(text);
  }

  /** Returns the last line of a member that has stored its own removal; else null. */
  readRemoved(disk: SimulatedDisk, id: number): QuorumMember | null {
    const stored = this.read(disk);
    if (stored === null || stored.members.members.has(id) || stored.proposed?.members.has(id))
      return null;
    const versions = disk
      .list(this.folder)
      .map((name) => Number(`0x${name.slice('zoo.cfg.dynamic.'.length)}`))
      .filter((version) => version < stored.members.version);
    for (const version of versions.sort((a, b) => b - a)) {
      const text = readText(disk, `${this.dynamicFile}.${version.toString(16)}`);
      const line = this.#parse(text ?? '').members.get(id);
      if (line !== undefined) return line;
    }
    return null;
  }

  /** Makes the next start find a configuration that is written; with `done`, in the background. */
  point(disk: SimulatedDisk, version: number, done?: DiskDone): void {
    const [path, bytes] = [
      this.#path,
      utf8(`${pointer}${this.dynamicFile}.${version.toString(16)}`),
    ];
    if (done === undefined) disk.replaceSmallFile(path, bytes);
    else disk.replaceSmallFilesLater([[{ path, bytes }]], done);
  }

  /** Copies the durable content of the files to a new disk. */
  move(from: SimulatedDisk, to: SimulatedDisk): void {
    for (const [name, content] of from.durableFiles(this.folder)) {
      to.place(`${this.folder}/${name}`, content.slice());
    }
  }

  #parse(text: string): QuorumConfig {
    const config = this.#parsed.get(text) ?? parseQuorumConfig(text);
    this.#parsed.set(text, config);
    return config;
  }
}

function readText(disk: SimulatedDisk, path: string): string | null {
  if (disk.sizeBytes(path) < 0) return null;
  return textOf(disk.contentOf(path));
}

const pointer = 'dynamicConfigFile=';
