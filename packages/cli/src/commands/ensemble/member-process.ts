import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { endsWithParent } from '../../base/daemon.ts';
import { launcherArguments } from '../../base/invocation.ts';
import type { MemberPlan } from './ensemble-plan.ts';

/** Receives the events of a member's process. */
export interface MemberListener {
  /** The process has written a line. */
  onLine(id: number, line: string): void;
  /**
   * The process has exited without being stopped. It is restarted after `restartMs`, or never when
   * that is null.
   */
  onExited(id: number, ending: string, restartMs: number | null): void;
}

/** Delay before a restart, ms. */
const restartMs = 1000;
/** A process that exits earlier than this has failed to start, ms. */
const startFailureMs = 5000;
/** Consecutive failures to start after which a member is not restarted. */
const startFailuresMax = 3;
/** Exit codes that a restart would not change: invalid configuration, unusable data directory. */
const permanentExitCodes: ReadonlySet<number> = new Set([2, 3]);

/** One member of the ensemble: a child process that is restarted when it exits. */
export class MemberProcess {
  readonly #plan: MemberPlan;
  readonly #listener: MemberListener;
  #child: ChildProcess | null = null;
  #restart: NodeJS.Timeout | null = null;
  #startedMs = 0;
  #failures = 0;
  #isStopping = false;

  constructor(plan: MemberPlan, listener: MemberListener) {
    this.#plan = plan;
    this.#listener = listener;
  }

  get id(): number {
    return this.#plan.id;
  }

  /** Null while the process is not running. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Starts the process. */
  start(): void {
    this.#restart = null;
    this.#startedMs = performance.now();
    const args = [...launcherArguments, 'server', '--log-format', 'pretty', '--log-level', 'info'];
    const child = spawn(process.execPath, [...args, this.#plan.configurationPath], {
      // In a process group of its own, so that Ctrl-C reaches only this process.
      detached: true,
      env: { ...process.env, ...endsWithParent },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        this.#listener.onLine(this.id, line);
      });
    }
    child.once('error', (error) => this.#onExited(child, error.message, null));
    child.once('exit', (code, signal) => {
      this.#onExited(child, signal === null ? `exit code ${code}` : signal, code);
    });
    this.#child = child;
  }

  /** Stops the process with SIGTERM, and with SIGKILL after `timeoutMs`. */
  async stop(timeoutMs: number): Promise<void> {
    this.#isStopping = true;
    if (this.#restart !== null) clearTimeout(this.#restart);
    const child = this.#child;
    if (child === null) return;
    const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    await ended;
    clearTimeout(timer);
  }

  #onExited(child: ChildProcess, ending: string, code: number | null): void {
    if (this.#child !== child) return;
    this.#child = null;
    if (this.#isStopping) return;
    const wasShort = performance.now() - this.#startedMs < startFailureMs;
    this.#failures = wasShort ? this.#failures + 1 : 0;
    const isOver =
      this.#failures >= startFailuresMax || (code !== null && permanentExitCodes.has(code));
    if (!isOver) this.#restart = setTimeout(() => this.start(), restartMs);
    this.#listener.onExited(this.id, ending, isOver ? null : restartMs);
  }
}
