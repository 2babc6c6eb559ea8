import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { NamespaceNetwork } from '../../chaos/namespace-network.ts';
import { type ProgramResult, runProgram, track } from '../child-processes.ts';
import { programsDirectory, repositoryRoot, temporaryDirectory } from '../paths.ts';
import { meerkatPath } from '../shipped-command.ts';

/** The number of the operator's machine. Those of the members are their ids. */
export const operator = 9;

/**
 * Whether a machine has the units of the Debian package. On the others, `meerkat set-up` writes a
 * unit for this clone, which it refuses for the places that the unit hides.
 */
export function hasPackage(id: number): boolean {
  const isHidden = [meerkatPath, process.execPath].some((path) => /^\/(home|root)\//.test(path));
  return id % 2 === 1 || isHidden;
}

/**
 * Machines with a network, `/etc`, `/usr/local` and `/var/lib` of their own, and a common `/mnt` on
 * another file system, in which `/mnt/backup` is a mounted volume. They know each other as
 * `zk<id>.example`. Scripts run as root, with a private home and umask. Services run as the user of
 * their unit, which has no privileges.
 */
export class Machines {
  readonly #root = temporaryDirectory('journey');
  readonly #shared = mkdtempSync('/dev/shm/meerkat-journey-');
  readonly #network: NamespaceNetwork;
  readonly #ids: readonly number[];

  constructor(members: readonly number[]) {
    this.#ids = [...members, operator];
    const network = NamespaceNetwork.open(this.#ids);
    if (typeof network === 'string') throw new Error(`Cannot create machines: ${network}`);
    this.#network = network;
    const hosts = members.map((id) => `${network.addressOf(id).host} zk${id}.example\n`).join('');
    const files = {
      'etc/hosts': `127.0.0.1 localhost\n${hosts}`,
      'etc/nsswitch.conf': 'hosts: files\n',
      'etc/passwd': 'root:x:0:0::/:/bin/sh\nzookeeper:x:970:970::/:/bin/sh\n',
      'etc/group': 'root:x:0:\nzookeeper:x:970:\n',
      'bin/meerkat': `#!/bin/sh\nexec "${process.execPath}" "${meerkatPath}" "$@"\n`,
      'bin/systemctl': readFileSync(join(programsDirectory, 'systemctl.sh'), 'utf8'),
    };
    mkdirSync(join(this.#shared, 'backup'), { recursive: true });
    for (const path of [this.#root, this.#shared]) chmodSync(path, 0o755);
    for (const id of this.#ids) {
      for (const name of ['home', 'run', 'usr/local', 'var/lib']) {
        mkdirSync(this.path(id, name), { recursive: true });
      }
      chmodSync(this.path(id, 'home'), 0o700);
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(this.path(id, name)), { recursive: true });
        writeFileSync(this.path(id, name), text, { mode: 0o755 });
      }
    }
    process.prependOnceListener('exit', this.close);
  }

  /** The place of a machine's file. `home` is the working directory of its commands. */
  path(id: number, name: string): string {
    return join(this.#root, `${id}`, name);
  }

  /** Runs a script on a machine, until a command of it fails. */
  try(id: number, script: string, env: Record<string, string> = {}): Promise<ProgramResult> {
    const [program = '', ...args] = this.#command(id, script, env);
    return runProgram(program, args, { timeoutMs: 120_000 });
  }

  /** Runs a script that must succeed, and returns its output. */
  async run(id: number, script: string, env: Record<string, string> = {}): Promise<string> {
    const { code, stdout, stderr } = await this.try(id, script, env);
    assert.equal(code, 0, `on machine ${id}:\n${script}\n${stdout}${stderr}${this.#logs(id)}`);
    return stdout + stderr;
  }

  /** Starts a script that keeps running. */
  start(id: number, script: string): ChildProcessWithoutNullStreams {
    const [program = '', ...args] = this.#command(id, script, {});
    return track(spawn(program, args));
  }

  /** The process of a running service. */
  pidOf(id: number, unit: string): number {
    return Number(readFileSync(this.path(id, `run/${unit}.pid`), 'utf8'));
  }

  /** Kills the processes of all machines, and removes their network. */
  readonly close = (): void => {
    for (const id of this.#ids) {
      const namespace = this.#network.addressOf(id).launcher?.at(-1) ?? '';
      const { stdout } = spawnSync('ip', ['netns', 'pids', namespace], { encoding: 'utf8' });
      for (const pid of stdout.match(/\d+/g) ?? []) spawnSync('sh', ['-c', `kill -KILL ${pid}`]);
    }
    this.#network.close();
    rmSync(this.#shared, { recursive: true, force: true });
  };

  /**
   * `ip netns exec` also makes a mount namespace, so the mounts end with the script's processes.
   */
  #command(id: number, script: string, env: Record<string, string>): string[] {
    const variables = {
      PATH: `${this.path(id, 'bin')}:/usr/sbin:/usr/bin:/sbin:/bin`,
      HOME: this.path(id, 'home'),
      RUN: this.path(id, 'run'),
      UNITS: hasPackage(id) ? join(repositoryRoot, 'deploy/systemd') : '/nonexistent',
      ...env,
    };
    const kept = [repositoryRoot, process.execPath, this.#root];
    const enter = `${covering('/usr/local', '--bind "$1/usr/local"', kept)}
      ${exposing(kept)}
      mount --bind "$3" /mnt && mount --bind /mnt/backup /mnt/backup &&
      mount --bind "$1/var/lib" /var/lib &&
      mount --bind "$1/etc" /etc && cd "$HOME" && umask 077 && exec bash -ec "$2"`;
    const { launcher = [] } = this.#network.addressOf(id);
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const root = this.path(id, '');
    return [
      ...launcher,
      'env',
      '-i',
      ...assignments,
      'sh',
      '-ec',
      enter,
      'sh',
      root,
      script,
      this.#shared,
    ];
  }

  #logs(id: number): string {
    const folder = this.path(id, 'run');
    const names = existsSync(folder) ? readdirSync(folder) : [];
    const tail = (name: string) => readFileSync(join(folder, name), 'utf8').slice(-3000);
    return names.map((name) => `\n--- ${name}\n${tail(name)}`).join('');
  }
}

/**
 * Returns a script that lets all users reach paths below a private directory, such as a clone in
 * /root. In its mount namespace, it covers that directory with one that has only these paths.
 */
function exposing(paths: readonly string[]): string {
  const closed = new Set(paths.flatMap((path) => privateAncestorOf(path) ?? []));
  return [...closed].map((each) => covering(each, '-t tmpfs -o mode=755 none', paths)).join('\n');
}

/** Returns a script that mounts over a directory, and keeps those of the paths that are in it. */
function covering(directory: string, mountArguments: string, paths: readonly string[]): string {
  const inside = paths.filter((path) => path.startsWith(`${directory}/`));
  const mounts = inside.map((path) => {
    const kept = statSync(path).isDirectory() ? path : dirname(path);
    const [from, to] = [`./${relative(directory, kept)}`, kept].map(shellWord);
    return `mkdir -p ${to}; mount --no-canonicalize --bind ${from} ${to}`;
  });
  const word = shellWord(directory);
  return [`cd ${word}; mount ${mountArguments} ${word}`, ...mounts].join('\n');
}

/** The outermost one. */
function privateAncestorOf(path: string): string | null {
  const parent = dirname(path);
  if (parent === path) return null;
  return privateAncestorOf(parent) ?? ((statSync(parent).mode & 0o001) === 0 ? parent : null);
}
