/** The modes of `meerkat log` that write a changed copy beside a log. */
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { ArchiveError } from '@meerkat/archive';
import { adler32, follows, listLogs, zxidIn } from '@meerkat/engine';
import { asZxid, epochOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { printNote } from '../../base/run-operation.ts';
import { asOwnerOf } from '../../machine/file-owner.ts';
import type { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { transactionText } from '../../past/files/transaction-text.ts';
import { endLine, type LogFile, PartialRecordError } from './log-file.ts';

/** The options of `meerkat log --recover`. */
export interface RecoverOptions {
  readonly yes?: true;
  readonly verbose?: true;
}

/** Writes `<log>.fixed`, in which the accepted records have correct checksums. */
export async function recoverLog(
  log: LogFile,
  options: RecoverOptions,
  terminal: ToolTerminal,
): Promise<void> {
  const path = `${log.path}.fixed`;
  let count = 0;
  let fixedCount = 0;
  await writeCopy(log, path, async (append) => {
    await terminal.line(log.title);
    for (const { bytes, body, isSound } of log.records()) {
      const copy = Buffer.from(bytes);
      if (!isSound) {
        await terminal.write(
          `CRC ${options.yes ? 'FIXED' : 'ERROR'} - ${transactionText(body, terminal)}`,
        );
        if (options.yes || (await isAccepted(terminal))) {
          copy.writeBigUInt64BE(BigInt(adler32(body, 0, body.length)));
          fixedCount++;
        }
      }
      if (options.verbose) await terminal.write(transactionText(body, terminal));
      append(copy);
      count++;
    }
  });
  await terminal.line(endLine(count));
  await terminal.line(
    `Recovery file ${path} has been written with ${fixedCount} fixed CRC error(s)`,
  );
}

/** Writes `<log>.chopped<zxid in decimal>`, which ends with that transaction. */
export async function chopLog(
  log: LogFile,
  lastZxid: number,
  terminal: ToolTerminal,
): Promise<void> {
  const failure = (reason: string) =>
    new ArchiveError(`Cannot chop ${log.path} at ${formatZxid(lastZxid)}: ${reason}.`);
  let count = 0;
  await writeCopy(log, `${log.path}.chopped${lastZxid}`, async (append) => {
    await terminal.line(log.title);
    let previous: Zxid | undefined;
    for (const { bytes, body, isSound } of log.records()) {
      if (!isSound) throw failure(`record ${count} has a wrong checksum. Choose an earlier zxid`);
      const zxid = asZxid(zxidIn(body, 0));
      if (previous !== undefined && !follows(previous, zxid)) {
        const kind = epochOf(previous) === epochOf(zxid) ? 'intra' : 'inter';
        await terminal.line(
          `There is ${kind}-epoch gap between ${previous.toString(16)} and ${zxid.toString(16)}`,
        );
      }
      previous = zxid;
      append(bytes);
      count++;
      if (zxid === lastZxid) return;
    }
    throw failure('it does not contain that transaction. Check the zxid');
  });
  await terminal.line(`Chopping at ${lastZxid.toString(16)} new log has ${count} records`);
}

async function isAccepted(terminal: ToolTerminal): Promise<boolean> {
  for (;;) {
    const line = await terminal.ask('Would you like to fix it (Yes/No/Abort) ? ');
    const answer = (line ?? 'abort').trim().toLowerCase()[0];
    if (answer === 'a') throw new ArchiveError('Recovery aborted.');
    if (answer === 'y' || answer === 'n') return answer === 'y';
  }
}

/** Creates a durable copy with the permissions of the log. An unfinished copy is removed. */
async function writeCopy(
  log: LogFile,
  path: string,
  fill: (append: (bytes: Uint8Array) => void) => Promise<void>,
): Promise<void> {
  if (existsSync(path)) throw new ArchiveError(`${path} already exists. Move it away first.`);
  const mode = statSync(log.path).mode & 0o666;
  const file = asOwnerOf(dirname(path), () => openSync(path, 'wx', mode));
  try {
    writeFileSync(file, log.header);
    await fill((bytes) => writeFileSync(file, bytes));
    fsyncSync(file);
  } catch (error) {
    if (error instanceof PartialRecordError) {
      warnOfLogName(path);
      throw new ArchiveError(`${error.message} ${path} has the transactions before it.`);
    }
    asOwnerOf(dirname(path), () => rmSync(path));
    throw new ArchiveError(`${(error as Error).message} No copy was written.`, { cause: error });
  } finally {
    closeSync(file);
  }
  warnOfLogName(path);
}

/** Scripts expect the names of zkTxnLogToolkit.sh, although servers ignore the suffix of a log. */
function warnOfLogName(path: string): void {
  if (listLogs({ list: () => [basename(path)] }, dirname(path)).length === 0) return;
  printNote(
    `Warning: a server reads ${path} as a log too. Move it out of the data directory; or stop the server, move the original out, and give the copy its name.`,
  );
}
