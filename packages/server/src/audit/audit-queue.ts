import {
  AuditField,
  type AuditSink,
  AuditType,
  beginAuditRecord,
  type Clock,
  endAuditRecord,
  type TimerListener,
} from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { AuditConfig } from '../configuration/settings/audit-config.ts';
import type { Log } from '../logging/log.ts';

/** Writes records in the background. */
export interface RecordOutput {
  /** Size of the records that are not written yet, bytes. */
  readonly waitingBytes: number;
  /** Whether writing fails, or has made no progress for `auditStalledMs`. */
  readonly isStalled: boolean;
  /** Call it first. Rejects with a ConfigurationError. */
  open(): Promise<void>;
  /** Accepts whole records, which are valid during the call. */
  write(records: Uint8Array): void;
  /** Writes the waiting records, for a limited time. Never rejects. */
  close(): Promise<void>;
}

/** The services and settings of a queue. */
export interface AuditQueueOptions {
  readonly output: RecordOutput;
  readonly clock: Clock;
  readonly log: Log;
  readonly overflow: AuditConfig['overflow'];
  /** Returns the line that stands for dropped events. */
  readonly lossLine: (count: number) => string;
}

/**
 * Collects records into batches. When many of them wait, the engine slows the clients that cause
 * most. If that does not help, as with a full disk, `audit.overflow` applies. Each event becomes
 * one line, or is counted as dropped.
 */
export class AuditQueue implements AuditSink, TimerListener {
  readonly records: JuteWriter = new JuteWriter();
  isBlocking = false;
  roomBytes: number = serverLimits.auditBehindBytes;
  /** Number of events that were dropped since the start. */
  droppedCount = 0;
  readonly #options: AuditQueueOptions;
  /** Number of dropped events that the audit log has a line about. */
  #reportedCount = 0;
  #isFull = false;
  #timer: number | null = null;

  constructor(options: AuditQueueOptions) {
    this.#options = options;
  }

  /** Whether too many records wait. */
  get isFull(): boolean {
    return this.#isFull;
  }

  onRecorded(start: number, count: number): void {
    if (this.#isFull && !this.isBlocking) {
      this.records.length = start;
      return this.drop(count);
    }
    if (this.records.length >= serverLimits.auditBatchBytes) this.#flush();
    this.#schedule();
  }

  /** Adds an event as a finished line. */
  addLine(line: string): void {
    this.onRecorded(this.#writeLine(line), 1);
  }

  /** Counts events that are not recorded. The audit log gets their number when it has room. */
  drop(count: number): void {
    this.droppedCount += count;
    this.#schedule();
  }

  onTimer(): void {
    this.#timer = null;
    this.#flush();
    if (this.#options.output.waitingBytes > 0 || this.#isFull) this.#schedule();
  }

  /** Writes all records and a last line. */
  close(lastLine: string): Promise<void> {
    if (this.#timer !== null) this.#options.clock.cancelTimer(this.#timer);
    this.#reportLoss();
    this.#writeLine(lastLine);
    this.#flush();
    return this.#options.output.close();
  }

  #schedule(): void {
    this.#timer ??= this.#options.clock.startTimer(
      this.roomBytes <= 0 ? serverLimits.auditBehindCheckMs : serverLimits.auditBatchMs,
      this,
      0,
    );
  }

  #flush(): void {
    const { output, overflow, log } = this.#options;
    if (output.waitingBytes < serverLimits.auditWaitingBytesMax) this.#reportLoss();
    if (this.records.length > 0) output.write(this.records.written());
    this.records.clear();
    this.#isFull = output.waitingBytes >= serverLimits.auditWaitingBytesMax;
    this.isBlocking = this.#isFull && overflow === 'pause';
    this.roomBytes = output.isStalled
      ? Infinity
      : serverLimits.auditBehindBytes - output.waitingBytes;
    if (this.roomBytes <= 0) {
      log.warnRateLimited(
        'audit-behind',
        'the audit log is behind, so the clients that cause most events wait. Find them with `meerkat top`',
      );
    }
    if (!this.#isFull) return;
    log.warnRateLimited(
      'audit-overflow',
      this.isBlocking
        ? 'the audit log does not keep up, so no requests are read. Check its disk, or set audit.overflow=drop'
        : 'the audit log does not keep up, so events are dropped. Check its disk, or set audit.overflow=pause',
      { dropped: this.droppedCount },
    );
  }

  #reportLoss(): void {
    const count = this.droppedCount - this.#reportedCount;
    if (count === 0) return;
    this.#reportedCount = this.droppedCount;
    this.#writeLine(this.#options.lossLine(count));
    this.#options.log.warnRateLimited('audit-loss', 'events are missing in the audit log', {
      dropped: this.droppedCount,
    });
  }

  #writeLine(line: string): number {
    const bytes = Buffer.from(line);
    const at = beginAuditRecord(this.records, AuditType.line, AuditField.content);
    this.records.writeBytes(bytes, 0, bytes.length);
    endAuditRecord(this.records, at);
    return at;
  }
}
