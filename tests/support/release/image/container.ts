import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram, runProgramOk } from '../../child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../paths.ts';
import { Daemon } from './daemon.ts';
import { image, imageRoot } from './image.ts';
import { createHost, type Host } from './network.ts';

/** Options of `docker run`. The defaults are those of the image. */
export interface RunOptions {
  readonly variables?: Readonly<Record<string, string>>;
  /** `uid:gid`. */
  readonly user?: string;
  /** `--group-add`. */
  readonly groups?: readonly number[];
  /** `--cap-drop ALL`. */
  readonly dropsCapabilities?: boolean;
  readonly isReadOnly?: boolean;
  /** Each is a path in the container, or `<folder of this machine>:<path>`. */
  readonly volumes?: readonly string[];
  /** Replaces both the entry point and the command. */
  readonly command?: readonly string[];
}

const enterRoot = join(repositoryRoot, 'tests/support/release/image/enter-root.sh');

/** A container without Docker: a copy of the image with its own mounts, processes and network. */
export class Container {
  /** The file system, which is kept between starts. */
  readonly root = join(temporaryDirectory('container'), 'root');
  readonly #t: TestContext;
  readonly #host: Host;
  #daemon: Daemon | undefined;
  /** The beginning of each command line, which sets the user and the variables. */
  #prefix: string[] = [];

  static async create(t: TestContext, host?: Host): Promise<Container> {
    const container = new Container(t, host ?? (await createHost(t)));
    await runProgramOk('cp', ['--archive', '--link', await imageRoot(), container.root]);
    writeFileSync(`${container.root}/etc/hosts`, container.#host.hostsFile);
    return container;
  }

  private constructor(t: TestContext, host: Host) {
    this.#t = t;
    this.#host = host;
    // The entry script changes its user, after which the end of `unshare` no longer kills it.
    t.after(async () => {
      const { exitCode, signalCode } = this.#daemon?.child ?? {};
      if (exitCode === null && signalCode === null && this.#pid) await this.stop('SIGKILL');
    });
  }

  /** The process of the latest start. */
  get daemon(): Daemon {
    assert.ok(this.#daemon, 'the container was started');
    return this.#daemon;
  }

  /** Like `docker run --detach`. */
  start(options: RunOptions = {}): this {
    const { user = image.user, volumes = image.volumes, variables = {} } = options;
    const [uid, gid] = user.split(':');
    this.#prefix = [
      `/bin/setpriv --reuid=${uid} --regid=${gid} --pdeathsig=keep`.split(' '),
      options.groups ? `--groups=${options.groups.join()}` : '--clear-groups',
      options.dropsCapabilities ? ['--bounding-set=-all', '--inh-caps=-all'] : [],
      ['/bin/env', '-i', `HOME=${this.#homeOf(uid)}`, ...image.variables],
      Object.entries(variables).map((entry) => entry.join('=')),
    ].flat();
    const command = [
      'unshare --mount --uts --pid --kill-child'.split(' '),
      [enterRoot, this.root, options.isReadOnly ? 'ro' : 'rw', volumes.join(' ')],
      [this.#host.name.replace(/\..*/, ''), image.directory, ...this.#prefix],
      options.command ?? [...image.entrypoint, ...image.command],
    ];
    this.#daemon = new Daemon(this.#t, this.#host, command.flat());
    return this;
  }

  /** Like `docker exec`, with a line for the shell. */
  exec(line: string) {
    const namespaces = `--target=${this.#pid} --mount --uts --pid --net --root --wd`.split(' ');
    return runProgram('nsenter', [...namespaces, ...this.#prefix, 'sh', '-c', line]);
  }

  /** Returns the output of a line that has to succeed. */
  async output(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.exec(line);
    assert.equal(code, 0, `${line}\n${stdout}${stderr}${this.daemon.log}`);
    return stdout;
  }

  /** Repeats a line until it succeeds, and returns its output. */
  until(line: string): Promise<string> {
    return this.daemon.untilSuccess(line, async () => (this.#pid ? this.exec(line) : undefined));
  }

  /** Sends a signal to process 1, and returns its exit code. */
  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    process.kill(Number(this.#pid), signal);
    return this.daemon.exited;
  }

  /** Docker takes it from the image's file of users. */
  #homeOf(uid: string | undefined): string {
    const users = readFileSync(`${this.root}/etc/passwd`, 'utf8').split('\n');
    return users.map((line) => line.split(':')).find((fields) => fields[2] === uid)?.[5] ?? '/';
  }

  /** The id of process 1 on this machine; undefined until the mounts exist. */
  get #pid(): string | undefined {
    return /^pid (\d+)\n/m.exec(this.daemon.log)?.[1];
  }
}
