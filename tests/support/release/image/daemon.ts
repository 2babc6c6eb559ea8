import assert from 'node:assert/strict';
import { type ChildProcess, type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { type ProgramResult, track } from '../../child-processes.ts';
import { until } from '../../until.ts';
import type { Host } from './network.ts';

/** A program that runs on a host, at most until the test ends. */
export class Daemon {
  readonly child: ChildProcess;
  /** Resolves with the exit code. */
  readonly exited: Promise<number | null>;
  /** Standard output and standard error. */
  log = '';

  constructor(t: TestContext, host: Host, command: string[], options?: SpawnOptionsWithoutStdio) {
    const child = track(spawn('nsenter', [host.enter, ...command], options));
    this.child = child;
    this.exited = new Promise((resolve) => child.once('close', resolve));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => (this.log += text));
    }
    t.after(async () => {
      child.kill('SIGKILL');
      await this.exited;
    });
  }

  /** Repeats a probe until it exits with 0, and returns its output. Fails if the daemon ends. */
  untilSuccess(what: string, probe: () => Promise<ProgramResult | undefined>): Promise<string> {
    let result: ProgramResult | undefined;
    const succeeds = async () => {
      assert.equal(this.child.exitCode ?? this.child.signalCode, null, this.log);
      result = await probe();
      return result?.code === 0 && result.stdout;
    };
    return until(what, succeeds, { detail: () => `${JSON.stringify(result)}\n${this.log}` });
  }
}
