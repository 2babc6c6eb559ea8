/** The program of the thread that formats records and writes the audit log. See `AuditThread`. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { serverLimits } from '../base/limits.ts';
import { systemErrorText } from '../base/system-error-text.ts';
import type { WorkerData, WorkerReport } from './audit-thread.ts';
import { eventLine, lineFormats } from './line-format.ts';
import { RecentLines } from './recent-lines.ts';
import { RecordPrinter } from './record-printer.ts';
import { RotatingFile } from './rotating-file.ts';
import { RotationPace } from './rotation-pace.ts';

const port = parentPort as MessagePort;
const options = workerData as WorkerData;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const file = new RotatingFile(options);
const format = lineFormats[options.format];
const printer = new RecordPrinter(format, options.serverUser, writeBatch);
const recent = new RecentLines();
const pace = new RotationPace(options);

port.on('message', (records: Uint8Array | null) => {
  if (records === null) return close();
  printer.print(records);
  report({ kind: 'written', bytes: records.length });
});
report({ kind: 'opened' });

function writeBatch(lines: Uint8Array): void {
  markRemoval();
  writeAll(lines);
  recent.add(lines, Date.now());
  report({ kind: 'written', bytes: 0 });
  const waitMs = file.isRotated ? pace.spend(lines.length, performance.now()) : 0;
  // The last lines of a server that stops do not wait.
  if (waitMs > 0) Atomics.wait(options.closing, 0, 0, waitMs);
}

/** Begins the new file with a line that says what has happened to the former one. */
function markRemoval(): void {
  const removal = persistently(() => file.follow());
  if (removal === null) return;
  report({ kind: 'removed', how: removal.how });
  const isTruncated = removal.how === 'truncated';
  const lines = isTruncated ? recent.before(removal.atMs) : Buffer.alloc(0);
  const repeated = lines.toString('latin1').split('\n').length - 1;
  const origin = { session: null, user: options.serverUser };
  const fields = { ...(isTruncated && { repeated }), result: 'failure' };
  const operation = isTruncated ? 'fileTruncated' : 'fileDeleted';
  writeAll(Buffer.from(eventLine(format, Date.now(), origin, operation, fields)));
  writeAll(lines);
}

function writeAll(lines: Uint8Array): void {
  for (let at = 0; at < lines.length;) at += persistently(() => file.write(lines.subarray(at)));
}

/** Tries until it succeeds. Meanwhile records wait, and `audit.overflow` limits them. */
function persistently<Result>(attempt: () => Result): Result {
  for (;;) {
    try {
      return attempt();
    } catch (error) {
      const isPipeFull = (error as NodeJS.ErrnoException).code === 'EAGAIN';
      if (!isPipeFull) report({ kind: 'failed', reason: systemErrorText(error) });
      Atomics.wait(neverNotified, 0, 0, isPipeFull ? 1 : serverLimits.auditRetryMs);
    }
  }
}

function close(): void {
  try {
    file.close();
  } catch (error) {
    report({ kind: 'failed', reason: systemErrorText(error) });
  }
  port.close();
}

function report(message: WorkerReport): void {
  port.postMessage(message);
}
