// The time to the first line of `meerkat history`, over generated logs of about 200 bytes a record.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { adler32 } from '@meerkat/engine';
import { JuteWriter, OpCode, utf8, writeSetDataTxn } from '@meerkat/protocol';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { withDirectory } from './servers.mjs';
import { fixed, median, printTable, targetResult, whole } from './table.mjs';

const recordsPerLog = 77_000;
const pathCount = 20_000;
/** Written only at the start of the oldest log, so that a query passes all the others. */
const rarePath = '/services/service-50/config';
const pathOf = (/** @type {number} */ n) => `/services/service-${n % 100}/instance-${n}`;

/** @param {import('./run.mjs').BenchSettings} settings */
export function history({ data, rounds, logFiles }) {
  return withDirectory(data, async (folder) => {
    mkdirSync(join(folder, 'version-2'));
    for (let log = 0; log < logFiles; log++) writeLog(folder, 1 + log * recordsPerLog);
    /** @type {(title: string, ms: number, targetMs?: number) => string[]} */
    const row = (title, ms, targetMs) => [
      title,
      `${whole(ms)} ms`,
      targetMs ? `${whole(targetMs)} ms: ${targetResult(ms <= targetMs)}` : '',
    ];
    const rows = [
      row('no index, changed in the newest log', await firstLineMs(folder, pathOf(7)), 5000),
      row('no index, changed in the oldest log: builds all', await firstLineMs(folder, rarePath)),
    ];
    const times = [];
    while (times.length < rounds) times.push(await firstLineMs(folder, rarePath));
    rows.push(row('index, changed in the oldest log', median(times), 1000));
    if (process.platform === 'linux') {
      for (const name of ['version-2', 'history']) filesIn(folder, name).forEach(dropFromCache);
      rows.push(row('index, cold page cache', await firstLineMs(folder, rarePath), 5000));
    }
    const title = `History of a path over ${whole(logFiles * recordsPerLog)} transactions`;
    printTable(title, ['', 'first line', 'target'], rows);
    const bytes = filesIn(folder, 'history').reduce((sum, file) => sum + statSync(file).size, 0);
    console.log(`\nIndex: ${fixed(bytes / (logFiles - 1) / recordsPerLog, 1)} bytes a transaction`);
  });
}

/**
 * @param {string} folder
 * @param {string} path
 */
async function firstLineMs(folder, path) {
  const startMs = performance.now();
  const args = [meerkatPath, 'history', path, '--source', folder, '--store', '', '-n', '1'];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let ms = Number.NaN;
  child.stdout.once('data', () => (ms = performance.now() - startMs));
  await once(child, 'close');
  if (Number.isNaN(ms)) throw new Error(`Cannot measure: the history of ${path} is empty`);
  return ms;
}

/**
 * @param {string} folder
 * @param {number} firstZxid
 */
function writeLog(folder, firstZxid) {
  const [log, body] = [new JuteWriter(256 * recordsPerLog), new JuteWriter()];
  log.writeBytes(utf8('ZKLG\0\0\0\x02'.padEnd(16, '\0')), 0, 16);
  const data = utf8('x'.repeat(110));
  for (let zxid = firstZxid; zxid < firstZxid + recordsPerLog; zxid++) {
    const path = zxid <= 2 ? rarePath : pathOf((zxid * 7919) % pathCount);
    data[0] = 0x30 + (zxid % 7);
    // Session, cxid, zxid, time and type.
    body.clear().writeLong(1, 1);
    body.writeInt(zxid);
    for (const long of [zxid, 1.7e12 + zxid]) body.writeLongFromDouble(long);
    body.writeInt(OpCode.setData);
    writeSetDataTxn(body, { path, data, version: zxid });
    log.writeLong(0, adler32(body.bytes, 0, body.length) | 0);
    log.writeBuffer(body.written());
    log.writeByte(0x42);
  }
  const file = join(folder, 'version-2', `log.${firstZxid.toString(16)}`);
  writeFileSync(file, log.written(), { flush: true });
}

/** @param {string[]} folder */
function filesIn(...folder) {
  return readdirSync(join(...folder)).map((name) => join(...folder, name));
}

/** @param {string} file */
function dropFromCache(file) {
  execFileSync('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none']);
}
