/** Plans the user, the directories and the unit that a member needs on this machine. */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { errorText, shellWord } from '@meerkat/protocol';
import { handOver } from '../../machine/hand-over.ts';
import { confinementOf, isActive, isInside, realPathOf, remedyFor } from '../../machine/service.ts';
import { asUser, createUser, findUser, nameOf, type User } from '../../machine/service-user.ts';
import { doubtOfCreation } from '../../machine/store-folder.ts';
import { isSystemPath } from '../../machine/system-directories.ts';
import { type Account, home, type Service, usualAccount } from '../../machine/unit-properties.ts';
import { unitWord } from '../../machine/unit-text.ts';
import { createDirectory } from './create-directory.ts';
import type { Step } from './step.ts';
import { dropInSteps, unitSteps } from './unit-steps.ts';

/** Absolute paths, by the keys of zoo.cfg that name them. */
export type Paths = ReadonlyMap<string, string>;

/** An id that owns no files, like a user that is yet to be created. */
const unprivilegedId = 65_534;

export class Machine {
  /** With the user that it will have. */
  readonly #service: Service;
  readonly #changesAccount: boolean;
  readonly #directories: Paths;
  /** The owner of the directories, if no user here has that id, as on a shared file system. */
  readonly #unusedUid: number | undefined;

  /**
   * @param directories those in which the server writes
   * @param account that of the other members, for a new machine. A unit's own choice prevails.
   */
  constructor(service: Service, directories: Paths, account: Account | null) {
    const wanted = service.account.user === usualAccount.user ? account : null;
    this.#service = { ...service, account: wanted ?? service.account };
    this.#changesAccount = wanted !== null;
    this.#directories = directories;
    this.#unusedUid = [...directories.values()]
      .flatMap((path) => (fs.existsSync(path) ? fs.statSync(path).uid : []))
      .find((uid) => nameOf('passwd', uid) === undefined);
  }

  /** The user of the service, or one with its permissions until it is created. */
  get user(): User {
    return (
      findUser(this.#service) ?? {
        uid: this.#unusedUid ?? unprivilegedId,
        gid: unprivilegedId,
        groups: [],
      }
    );
  }

  /** The lines that the unit lacks. They take effect at the next start. */
  get missingLines(): string[] {
    const { user, group } = this.#service.account;
    const readOnly = [...new Set(this.#directories.values())].filter(
      (path) => confinementOf(this.#service, path) === 'readOnly',
    );
    return [
      ...(this.#changesAccount ? [`User=${user}`, `Group=${group}`] : []),
      ...readOnly.map((path) => `ReadWritePaths=${unitWord(path)}`),
    ];
  }

  /**
   * @param hasJoined whether the member has the data of a running ensemble
   * @throws Error when the service could not run, or not write to a directory
   */
  async plan(hasJoined: boolean): Promise<Step[]> {
    const { account } = this.#service;
    const steps: Step[] = [];
    if (findUser(this.#service) === null) {
      const run = () => createUser(account, this.#unusedUid);
      steps.push({ text: `Create the user ${account.user}.`, run });
    }
    const getsHome = this.#getsHome();
    if (getsHome) {
      steps.push({
        text: `Give ${home} to the user ${account.user}.`,
        run: () => this.#handOver(),
      });
    }
    const planned = new Set([home]);
    for (const [key, path] of this.#directories) {
      this.#requireUnconfined(key, path, 'write');
      if (planned.has(path)) continue;
      const isOwn = fs.existsSync(path)
        ? getsHome && isInside(realPathOf(path), realPathOf(home))
        : planned.has(dirname(path));
      if (!isOwn) await this.#requireWritable(key, path);
      if (!fs.existsSync(path)) {
        const doubt = key === 'backup.store' && !isOwn && !hasJoined ? doubtOfCreation(path) : null;
        if (doubt !== null) throw refusal(key, path, doubt);
        steps.push({ text: `Create ${path}.`, run: () => createDirectory(path, this.user) });
      }
      planned.add(path);
    }
    return [...steps, ...unitSteps(this.#service, this.user), ...dropInSteps(this.missingLines)];
  }

  /** @throws Error when the server could not read one of these files */
  async requireReadable(files: Paths): Promise<void> {
    for (const [key, path] of files) {
      this.#requireUnconfined(key, path, 'read');
      await asUser(this.user, () => fs.closeSync(fs.openSync(path, 'r'))).catch(
        (error: unknown) => {
          const why = `the user ${this.#service.account.user} cannot read it (${errorText(error)})`;
          throw refusal(
            key,
            path,
            `${why}. Correct the key, or put the file there and run: ${this.#chownCommand(path)}`,
          );
        },
      );
    }
  }

  /** A new disk belongs to root. But a running server must keep its files. */
  #getsHome(): boolean {
    if (!isActive() || !fs.existsSync(home)) return true;
    const used = [this.#service.file, ...this.#directories.values()];
    const isUsed = used.some((path) => isInside(path, home) && fs.existsSync(path));
    return !isUsed && fs.statSync(home).uid !== this.user.uid;
  }

  /** Refuses a confinement that only the operator should lift. */
  #requireUnconfined(key: string, path: string, use: 'read' | 'write'): void {
    const remedy = remedyFor(this.#service, path);
    const isHidden = confinementOf(this.#service, path) === 'hidden';
    if (remedy === null || (!isHidden && use === 'read')) return;
    const why = isHidden ? 'hides it from the server' : 'makes it read-only';
    const advice = `Choose another place, or run systemctl edit meerkat, and ${remedy}`;
    throw refusal(key, path, `the unit ${why}. ${advice}`);
  }

  async #requireWritable(key: string, path: string): Promise<void> {
    const parent = dirname(path);
    if (!fs.existsSync(parent))
      throw refusal(key, path, `${parent} does not exist. Mount or create it`);
    const exists = fs.existsSync(path);
    const isSystem = isSystemPath(path, this.user.uid);
    const scratch = join(exists ? path : parent, `.set-up-${crypto.randomUUID()}`);
    const remove = () => fs.rmdirSync(scratch);
    try {
      await (exists || isSystem
        ? asUser(this.user, () => fs.mkdirSync(scratch))
        : createDirectory(scratch, this.user));
      try {
        await asUser(this.user, () => probe(scratch, key === 'backup.store'));
      } finally {
        await asUser(this.user, remove).catch(remove);
      }
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException;
      const remedy =
        syscall === 'link' ? 'Use a file system with hard links' : this.#remedy(path, isSystem);
      const { user } = this.#service.account;
      throw refusal(key, path, `the user ${user} cannot write there (${code}). ${remedy}`);
    }
  }

  /** Never advises to take a directory from another user: its servers would stop. */
  #remedy(path: string, isSystem: boolean): string {
    const exists = fs.existsSync(path);
    if (isSystem && (!exists || fs.statSync(path).uid === 0)) {
      const real = realPathOf(path);
      const create = exists ? '' : `mkdir -m 700 ${shellWord(real)}; `;
      return `Other users or the system may run files from ${real}. If you have not chosen this place, correct the key, and find out who has changed it. Otherwise run: ${create}${this.#chownCommand(real)}`;
    }
    if (!exists)
      return `Check the disk, and the links and permissions on the way. If ${realPathOf(path)} is the right place, create it for that user`;
    const owner = fs.statSync(path).uid;
    if (owner === this.user.uid)
      return 'Check the disk, and the permissions of each directory in that path';
    if (owner === 0) return `It belongs to root. Run: ${this.#chownCommand(path)}`;
    return `It belongs to the user ${nameOf('passwd', owner) ?? owner}. If a member runs as that user, name it in User and Group with systemctl edit meerkat. On a shared file system, the user needs the id ${owner} on all members`;
  }

  #chownCommand(path: string): string {
    const user = shellWord(this.#service.account.user);
    const uid = this.#unusedUid === undefined ? '' : ` --uid ${this.#unusedUid}`;
    const first = findUser(this.#service) ? '' : `useradd --system --user-group${uid} ${user}; `;
    return `${first}chown -R ${user}: ${shellWord(path)}`;
  }

  #handOver(): void {
    const failure = handOver([home], this.user);
    if (failure === null) return;
    throw new Error(
      `Cannot give ${home} to its user: ${failure.message}. Check its files, and run: ${this.#chownCommand(home)}`,
    );
  }
}

/** Writes in an empty directory, and leaves it empty. */
function probe(directory: string, needsLinks: boolean): void {
  const [file, link] = [join(directory, 'file'), join(directory, 'link')];
  fs.writeFileSync(file, '');
  try {
    if (needsLinks) fs.linkSync(file, link);
  } finally {
    for (const path of [file, link]) fs.rmSync(path, { force: true });
  }
}

function refusal(key: string, path: string, why: string): Error {
  return new Error(`Cannot use ${path} as ${key}: ${why}`);
}
