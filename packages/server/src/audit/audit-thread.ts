import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { serverLimits } from '../base/limits.ts';
import { systemErrorText } from '../base/system-error-text.ts';
import type { AuditConfig } from '../configuration/settings/audit-config.ts';
import {
  ConfigurationError,
  type SettingPlace,
} from '../configuration/settings/configuration-error.ts';
import type { Log } from '../logging/log.ts';
import type { RecordOutput } from './audit-queue.ts';
import type { Removal, RotationOptions } from './rotating-file.ts';

/** The settings of the thread. */
export interface AuditThreadOptions extends RotationOptions {
  readonly format: AuditConfig['format'];
  /** The account that runs the server. */
  readonly serverUser: string;
  /** The configuration file, for errors. */
  readonly place: SettingPlace;
}

/** The data that the thread starts with. */
export interface WorkerData extends AuditThreadOptions {
  /** One shared number, which is 1 when the server stops. */
  readonly closing: Int32Array;
}

/** A message of the thread. It receives records, and null at the end. */
export type WorkerReport =
  | { readonly kind: 'opened' }
  /** Lines were written. `bytes` is the size of the records that are complete with them. */
  | { readonly kind: 'written'; readonly bytes: number }
  | { readonly kind: 'removed'; readonly how: Removal }
  | { readonly kind: 'failed'; readonly reason: string };

/**
 * Passes records to the thread of `audit-worker.ts`. An exception in that thread is not caught, and
 * stops the server like any other internal error.
 */
export class AuditThread implements RecordOutput {
  waitingBytes = 0;
  readonly #options: AuditThreadOptions;
  readonly #log: Log;
  #worker: Worker | null = null;
  readonly #closing = new Int32Array(new SharedArrayBuffer(4));
  #isFailing = false;
  /** When the thread was last idle or has written lines, monotonic ms. */
  #progressMs = 0;

  constructor(options: AuditThreadOptions, log: Log) {
    this.#options = options;
    this.#log = log;
  }

  get isStalled(): boolean {
    if (this.waitingBytes === 0) return false;
    return this.#isFailing || performance.now() - this.#progressMs > serverLimits.auditStalledMs;
  }

  async open(): Promise<void> {
    const { path, format, serverUser, place } = this.#options;
    const threads = await import('node:worker_threads');
    const program = new URL(import.meta.resolve('#audit-worker'));
    const workerData: WorkerData = { ...this.#options, closing: this.#closing };
    const worker = new threads.Worker(program, { workerData, execArgv: [] });
    try {
      await once(worker, 'message');
    } catch (error) {
      throw new ConfigurationError(
        place,
        `Cannot open the audit log ${path}: ${systemErrorText(error)}; set audit.file to a file that ${serverUser} can write`,
      );
    }
    this.#worker = worker.on('message', (report: WorkerReport) => this.#onReport(report));
    this.#log.info('audit log opened', { file: path, format });
  }

  write(records: Uint8Array): void {
    if (this.waitingBytes === 0) this.#progressMs = performance.now();
    this.waitingBytes += records.length;
    // Copied, not transferred: after the first transfer, V8 checks for detached buffers in all
    // accesses to typed arrays, also in those of the engine.
    this.#worker?.postMessage(records.slice());
  }

  async close(): Promise<void> {
    if (this.#worker === null) return;
    Atomics.store(this.#closing, 0, 1);
    this.#worker.postMessage(null);
    const { auditRetryMs, auditCloseTimeoutMs } = serverLimits;
    const signal = AbortSignal.timeout(this.#isFailing ? 2 * auditRetryMs : auditCloseTimeoutMs);
    try {
      await once(this.#worker, 'exit', { signal });
    } catch {
      this.#log.error('the last events could not be written to the audit log, and are lost', {
        file: this.#options.path,
      });
      void this.#worker.terminate();
    }
  }

  #onReport(report: WorkerReport): void {
    const file = this.#options.path;
    if (report.kind === 'removed') return this.#log.warn(removalTexts[report.how], { file });
    if (report.kind === 'written') {
      this.#progressMs = performance.now();
      this.waitingBytes -= report.bytes;
      if (this.#isFailing) this.#log.info('the audit log is written again', { file });
    } else if (report.kind === 'failed' && !this.#isFailing) {
      this.#log.error(
        'the audit log cannot be written; events wait in memory. Check the free space and the permissions of its directory',
        { file, error: report.reason },
      );
    }
    this.#isFailing = report.kind === 'failed';
  }
}

const removalTexts: Readonly<Record<Removal, string>> = {
  deleted:
    'the audit log was deleted, and is created again. Its events are lost unless it was copied, as by logrotate',
  truncated:
    'the audit log was truncated, so its last lines are written again. In logrotate, use create in place of copytruncate',
};
