import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type ConnectOptions, fileStore } from '@meerkat/client';
import { decodeText, fileLimits, readBytes } from '@meerkat/protocol/node';
import { readPem } from '../base/read-text.ts';
import { isEnsembleFolder } from '../lookup/client-file.ts';
import { Target } from '../lookup/target.ts';
import type { TargetOptions } from '../lookup/target-options.ts';
import { InitError, reasonOf } from './init-error.ts';
import {
  connectStringOf,
  formatManifest,
  type Manifest,
  parseManifest,
  superuser,
} from './manifest.ts';

/** The options of a command that concern its folder. */
export interface FolderUse extends TargetOptions {
  readonly dryRun?: boolean;
}

/** The places of the files in an ensemble folder, and the way to its ensemble. */
export class InitFolder {
  readonly path: string;
  readonly manifestPath: string;
  /** Its addresses and its identity prevail over those of the folder. */
  readonly use: FolderUse;
  /** The manifest that a dry run would have written. */
  #unwritten: Manifest | null = null;

  constructor(path: string, use: FolderUse = {}) {
    this.use = use;
    this.path = path;
    this.manifestPath = join(path, 'ensemble.json');
  }

  /** Whether `meerkat init` has created this folder. */
  get hasManifest(): boolean {
    return isEnsembleFolder(this.path);
  }

  /** The paths of the files with which the superuser connects. */
  get superuserTls(): Readonly<Record<'ca' | 'cert' | 'key', string>> {
    const own = this.user(superuser, 'client.pem');
    return { ca: this.user(superuser, 'ca.pem'), cert: own, key: own };
  }

  /** The client addresses of the members, in the order of the manifest. */
  async server(): Promise<string> {
    return this.use.server ?? connectStringOf((await this.readManifest()).members);
  }

  /** The identity of the superuser. That of an adopted ensemble may have a password. */
  connectOptions(): ConnectOptions {
    const { clientConfiguration: named } = this.use;
    if (named !== undefined) return new Target({ clientConfiguration: named }).clientOptions();
    const clientConfiguration = this.user(superuser, 'client.properties');
    // Only users with certificates of this folder have that file.
    const isOwn = existsSync(this.user(superuser, 'connect.txt'));
    if (isOwn || !existsSync(clientConfiguration)) return { tls: this.superuserTls };
    return new Target({ clientConfiguration }, { environment: {} }).clientOptions();
  }

  /** The first member whose directory is complete. */
  modelId({ members }: Pick<Manifest, 'members'>): number {
    return (members.find(({ id }) => this.hasMember(id)) ?? members[0])?.id ?? 1;
  }

  /** The certificates that the members trust, PEM; empty for an adopted ensemble. */
  trusted(manifest: Pick<Manifest, 'members'>, purpose: 'members' | 'clients'): string {
    if (manifest.members[0]?.adopted) return '';
    const path = this.member(this.modelId(manifest), `${purpose}-ca.pem`);
    return readPem(path);
  }

  /** Keeps the folder out of git. */
  protect(): Promise<void> {
    return writePrivateFile(join(this.path, '.gitignore'), '# Contains private keys.\n*\n');
  }

  /** The directory of a member, or a file in it. */
  member(id: number, file = ''): string {
    return join(this.path, `zk${id}`, file);
  }

  /** Whether the directory of a member has been written up to its last file. */
  hasMember(id: number): boolean {
    return existsSync(this.member(id, 'client.properties'));
  }

  /** The directory of a user, or a file in it. */
  user(name: string, file = ''): string {
    return join(this.path, 'clients', name, file);
  }

  /** The directory of the authorities, or a file in it. */
  authority(file = ''): string {
    return join(this.path, 'authority', file);
  }

  /** @throws InitError when the manifest is missing or invalid */
  async readManifest(): Promise<Manifest> {
    if (this.#unwritten !== null) return this.#unwritten;
    try {
      const bytes = await readBytes(this.manifestPath, fileLimits.settingsBytesMax);
      return parseManifest(decodeText(bytes));
    } catch (error) {
      if (error instanceof InitError) throw error;
      const remedy = this.hasManifest ? 'Correct it' : 'Name a folder that meerkat init created';
      throw new InitError(`Cannot read ${this.manifestPath}: ${reasonOf(error)}. ${remedy}`);
    }
  }

  /** Replaces the manifest. In a dry run, only `readManifest` sees that. */
  async writeManifest(manifest: Manifest): Promise<void> {
    if (this.use.dryRun) this.#unwritten = manifest;
    else await writePrivateFile(this.manifestPath, formatManifest(manifest));
  }

  /** Changes some fields, and keeps what other commands have changed while this one waited. */
  async updateManifest(fields: Partial<Manifest>): Promise<void> {
    await this.writeManifest({ ...(await this.readManifest()), ...fields });
  }
}

/**
 * Replaces a file atomically, so that a running server never reads a part of it. The file has mode
 * 0600, new directories 0700.
 */
export async function writePrivateFile(path: string, content: string | Uint8Array): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await fileStore(path).write(Buffer.from(content));
}
