import {
  ArchiveError,
  decodeTransaction,
  findListEnd,
  openAhead,
  openLogFile,
  pointBefore,
  type Source,
} from '@meerkat/archive';
import { fileHeaderBytes, logsFrom } from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import { transactionJson } from '../../past/files/file-json.ts';
import { singleFile } from '../../past/files/single-file.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { transactionText } from '../../past/files/transaction-text.ts';
import { openSource } from '../../past/open-source.ts';
import { diskOf } from '../../past/owned-files.ts';
import { chopLog, type RecoverOptions, recoverLog } from './copy-log.ts';
import { endLine, LogFile, PartialRecordError, type RawRecord } from './log-file.ts';
import { type LogFilter, type LogFilters, logFilter } from './log-filter.ts';

/** The options of `meerkat log`. */
export interface LogOptions extends LogFilters, RecoverOptions {
  readonly json?: true;
  readonly recover?: true;
  readonly chop?: true;
  readonly zxid?: number;
}

/** Runs `meerkat log` for each argument. */
export function runLog(places: readonly string[], options: LogOptions): Promise<void> {
  return ToolTerminal.run(async (terminal) => {
    for (const place of places) {
      if (options.zxid !== undefined) await chopLog(openFile(place), options.zxid, terminal);
      else if (options.recover) await recoverLog(openFile(place), options, terminal);
      else if (singleFile(place) !== null) await dumpLogs([openFile(place)], options, terminal);
      else await dumpLogs(logsOf(await openSource(place), options), options, terminal);
    }
  });
}

function openFile(path: string): LogFile {
  if (singleFile(path) === null) throw new ArchiveError(`${path} is no log file. Check the path.`);
  return new LogFile(openLogFile(diskOf(path), path), path);
}

/** Yields the logs that can have transactions between the two points. */
async function* logsOf(source: Source, { from, to }: LogFilters): AsyncGenerator<LogFile> {
  const all = await source.logs();
  if (all.length === 0) throw new ArchiveError(`${source.name} has no logs. Check the path.`);
  const before = from && (await findListEnd(source, pointBefore(from), 'from')).lastIn;
  const after = to && (await findListEnd(source, to, 'to')).firstOut;
  const logs = (before ? logsFrom(all, before.zxid) : all).filter(
    ({ zxid }) => !after || zxid < after.zxid,
  );
  for await (const { log, file: disk } of openAhead(logs, source.readAhead)) {
    // A crash can leave a log without a header.
    const isEmpty = disk.readRange(log.path, 0, fileHeaderBytes).every((byte) => byte === 0);
    if (!isEmpty) yield new LogFile(disk, log.path);
  }
}

/** Prints logs as one. A partial record ends its file, and is reported after all others. */
async function dumpLogs(
  logs: Iterable<LogFile> | AsyncIterable<LogFile>,
  options: LogOptions,
  terminal: ToolTerminal,
): Promise<void> {
  const filter = logFilter(options);
  const isText = options.json !== true;
  let needsTitle = isText;
  let partial: PartialRecordError | undefined;
  let count = 0;
  for await (const log of logs) {
    if (needsTitle) await terminal.line(log.title);
    needsTitle = false;
    try {
      for (const record of log.records()) {
        const text = recordText(record, filter, isText, terminal);
        if (text === null) continue;
        await terminal.write(text);
        count++;
      }
    } catch (error) {
      if (!(error instanceof PartialRecordError)) throw error;
      partial ??= error;
    }
  }
  if (partial !== undefined) throw partial;
  if (isText) await terminal.line(endLine(count));
}

/** A damaged record passes every filter, because its content cannot be trusted. */
function recordText(
  { body, isSound }: RawRecord,
  filter: LogFilter,
  isText: boolean,
  terminal: ToolTerminal,
): string | null {
  try {
    const transaction = decodeTransaction(body, 0, body.length);
    if (isSound && !filter(transaction, body)) return null;
    const damage = isSound ? undefined : 'The checksum is wrong';
    if (!isText) return `${JSON.stringify({ ...transactionJson(transaction, body), damage })}\n`;
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    if (!isText) return `${JSON.stringify({ damage: error.message })}\n`;
  }
  const text = transactionText(body, terminal);
  return isSound ? text : `CRC ERROR - ${text}${text}`;
}
