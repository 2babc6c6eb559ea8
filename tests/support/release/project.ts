import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { type ProgramResult, runProgramOk } from '../child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../paths.ts';
import { startRegistry } from './registry.ts';
import { Service } from './service.ts';

/**
 * A new project outside the repository, with the programs of `testdata`. Its commands see neither
 * the variables nor the npm settings and caches of this machine.
 */
export class Project {
  readonly folder: string = temporaryDirectory('project');
  readonly #home = temporaryDirectory('home');
  readonly #registry: string;

  private constructor(registry: string) {
    this.#registry = registry;
    cpSync(join(repositoryRoot, 'tests/release/npm/testdata'), this.folder, { recursive: true });
    this.write('package.json', '{ "private": true }');
    // npx searches the global packages in this folder.
    mkdirSync(join(this.#home, 'lib'));
  }

  /** Creates a project and installs `packages` in it. */
  static async create(...packages: readonly string[]): Promise<Project> {
    const project = new Project(await startRegistry());
    if (packages.length > 0) await project.run('npm', 'install', ...packages);
    return project;
  }

  /** Runs a command that must succeed. */
  run(...command: readonly string[]): Promise<ProgramResult> {
    return runProgramOk('env', this.#isolated(command), { cwd: this.folder });
  }

  /** Starts a command that runs until the end of a test. */
  start(t: TestContext, ...command: readonly string[]): Service {
    const child = spawn('env', this.#isolated(command), { cwd: this.folder, detached: true });
    const service = new Service(child);
    t.after(() => service.close());
    return service;
  }

  /** Reads a file of the project. */
  read(path: string): string {
    return readFileSync(join(this.folder, path), 'utf8');
  }

  /** Writes a file of the project. */
  write(path: string, text: string): void {
    writeFileSync(join(this.folder, path), text);
  }

  /** The names of all installed packages. */
  installed(): string[] {
    const { packages } = JSON.parse(this.read('node_modules/.package-lock.json')) as {
      packages: object;
    };
    return Object.keys(packages).map((path) => path.replace('node_modules/', ''));
  }

  /** The files of an installed package, by their path in it, and their total size. */
  contentsOf(name: string): { files: string[]; sizeBytes: number } {
    const folder = join(this.folder, 'node_modules', name);
    const stat = (path: string) => statSync(join(folder, path));
    const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const files = paths.filter((path) => stat(path).isFile());
    return { files, sizeBytes: files.reduce((sum, path) => sum + stat(path).size, 0) };
  }

  #isolated(command: readonly string[]): string[] {
    const variables = [
      `PATH=${dirname(process.execPath)}${delimiter}${process.env.PATH}`,
      `HOME=${this.#home}`,
      `TMPDIR=${this.#home}`,
      'NO_COLOR=1',
      'DENO_NO_UPDATE_CHECK=1',
      `npm_config_registry=${this.#registry}`,
      `npm_config_globalconfig=${this.#home}/npmrc`,
      `npm_config_prefix=${this.#home}`,
      'npm_config_audit=false',
      'npm_config_update_notifier=false',
    ];
    return ['-i', ...variables, ...command];
  }
}
