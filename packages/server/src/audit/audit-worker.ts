/** The program of the thread that formats records and writes the audit log. See `AuditThread`. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { serverLimits } from '../base/limits.ts';
import { systemErrorText } from '../base/system-error-text.ts';
import type { AuditThreadOptions, WorkerReport } from './audit-thread.ts';
import { lineFormats } from './line-format.ts';
import { RecordPrinter } from './record-printer.ts';
import { RotatingFile } from './rotating-file.ts';

const port = parentPort as MessagePort;
const options = workerData as AuditThreadOptions;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const file = new RotatingFile(options);
const printer = new RecordPrinter(lineFormats[options.format], options.serverUser, writeAll);

port.on('message', (records: Uint8Array | null) => {
  if (records === null) return close();
  printer.print(records);
  report({ kind: 'written', bytes: records.length });
});
report({ kind: 'opened' });

/** Tries until it succeeds. Meanwhile records wait, and `audit.overflow` limits them. */
function writeAll(lines: Uint8Array): void {
  for (let at = 0; at < lines.length; ) {
    try {
      at += file.write(lines.subarray(at));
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
