import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgramOk } from '../child-processes.ts';
import { temporaryDirectory } from '../paths.ts';
import { RunningProgram } from '../running-program.ts';
import { artifactsOf } from './artifacts.ts';

/** The names of the processors in QEMU and in Debian's libraries for cross-compiling. */
const machines = { x64: 'x86_64', arm64: 'aarch64' };

/** A processor with a single executable. */
export type Architecture = keyof typeof machines;

/** A single executable, unpacked outside the repository. It runs without Node.js on its PATH. */
export class Executable {
  /** The .tar.gz. */
  readonly archive: string;
  /** The content of the archive, and the working directory of commands. */
  readonly folder: string = temporaryDirectory('executable');
  readonly #envArguments: readonly string[];

  /** Unpacks an executable. One for another processor needs the peer `qemu-user`. */
  static async unpack(arch: Architecture): Promise<Executable> {
    const archives = await artifactsOf('executable');
    const name = readdirSync(archives).find((file) => file.endsWith(`-linux-${arch}.tar.gz`));
    const executable = new Executable(arch, join(archives, String(name)));
    const { archive, folder } = executable;
    await runProgramOk('tar', ['-xzf', archive, '--strip-components=1', '-C', folder]);
    return executable;
  }

  private constructor(arch: Architecture, archive: string) {
    this.archive = archive;
    const emulator = [`/usr/bin/qemu-${machines[arch]}`, '-L', `/usr/${machines[arch]}-linux-gnu`];
    this.#envArguments = [
      'PATH=/nonexistent',
      'HOME=/nonexistent',
      ...(arch === process.arch ? [] : emulator),
      join(this.folder, 'meerkat'),
    ];
  }

  /** Runs a command that must succeed, and returns all of its output. */
  async run(...args: string[]): Promise<string> {
    const options = { cwd: this.folder };
    const { stdout, stderr } = await runProgramOk('env', [...this.#envArguments, ...args], options);
    return stdout + stderr;
  }

  /** Starts a command, which is stopped with the test. */
  start(t: TestContext, ...args: string[]): RunningProgram {
    const started = new RunningProgram(args, this.folder, ['env', ...this.#envArguments]);
    t.after(() => started.close());
    t.diagnostic(`started: meerkat ${args.join(' ')}`);
    return started;
  }
}
