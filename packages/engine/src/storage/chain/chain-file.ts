/**
 * The file `chain` in `version-2` of `dataLogDir`. ZooKeeper ignores it.
 *
 * ```text
 * format 1
 * moves 0 <CRC-32>
 * start 0x0 <CRC-32>
 * log 0x100000001 <CRC-32>
 * end 0x100000033 <CRC-32>
 * padded 0x200000001 <CRC-32>
 * ```
 *
 * A new log only adds lines, which takes one sync. The lines before the first invalid one count.
 * `padded` is a `log` with `isPadded`. 0.8.0 reads both alike, because it ignores the key.
 *
 * The log must not wait for the disk of the snapshots. So if the directories differ, the file in
 * `dataDir` changes only when the logs move, or continue a leader's snapshot. It has `moves`, and
 * then `directory "<dataLogDir>"`.
 */
import { formatLine, formatZxid, utf8 } from '@meerkat/protocol';
import { crc32 } from '../../base/checksums.ts';
import type { Disk, DiskChanger } from '../../base/ports.ts';
import { type DataDirectories, dataDirectoriesOf } from '../files/data-directories.ts';
import { readSideFile } from '../files/side-files.ts';
import type { Chain, ChainLog } from './chain.ts';

export const chainFile = 'chain';

const removedText = `${formatLine}${withChecksum('none 0')}\n`;

/** The content of the file. It has a chain or a directory. */
export interface ChainContent {
  /**
   * Grows when `dataLogDir` changes, and when a separate one is prepared for a leader's snapshot. A
   * directory that was left has a lower number than `dataDir`, and a prepared one a higher number.
   */
  readonly moves: number;
  readonly chain: Chain | null;
  /** The `dataLogDir` that has the chain. */
  readonly directory: string | null;
}

/** Returns the text of the file. */
export function chainText({ moves, chain, directory }: ChainContent): string {
  const lines = [`moves ${moves}`];
  if (directory !== null) lines.push(`directory ${JSON.stringify(directory)}`);
  if (chain !== null) {
    lines.push(`start ${formatZxid(chain.startZxid)}`);
    for (const { firstZxid, lastZxid, isPadded } of chain.logs) {
      const key = isPadded ? 'padded' : 'log';
      lines.push(`${key} ${formatZxid(firstZxid)}`, `end ${formatZxid(lastZxid)}`);
    }
    if (chain.isOpen) lines.pop();
  }
  return formatLine + lines.map((line) => `${withChecksum(line)}\n`).join('');
}

/**
 * Reads the file of one `version-2` directory.
 *
 * @returns null when it is missing, removed, or damaged from its beginning
 * @throws StorageError `formatUnknown`
 */
export function readChainFile(
  disk: Pick<Disk, 'readSmallFile'>,
  versionDirectory: string,
): ChainContent | null {
  const [moves, second, ...rest] = validLines(
    readSideFile(disk, `${versionDirectory}/${chainFile}`) ?? '',
  );
  if (moves?.key !== 'moves' || second === undefined) return null;
  const content = { moves: Number(moves.value), chain: null, directory: null };
  if (second.key === 'directory')
    return { ...content, directory: JSON.parse(second.value) as string };
  const logs: ChainLog[] = [];
  for (let at = 0; at < rest.length; at += 2) {
    const firstZxid = Number(rest[at]?.value);
    const log = { firstZxid, lastZxid: Number(rest[at + 1]?.value ?? firstZxid) };
    logs.push(rest[at]?.key === 'padded' ? { ...log, isPadded: true } : log);
  }
  const isOpen = rest.length % 2 === 1;
  return { ...content, chain: { startZxid: Number(second.value), logs, isOpen } };
}

/**
 * Removes the chain of a history that is being replaced. The file in `dataDir` goes first, because
 * alone it shows that the logs are lost. That of the logs keeps one line, which tells it from a
 * lost one until the next chain is written.
 */
export function removeChain(
  disk: Disk,
  parents: Pick<DataDirectories, 'dataDir' | 'dataLogDir'>,
  changer: DiskChanger = disk,
): void {
  const { snapshots, logs } = dataDirectoriesOf(parents);
  const ofData = `${snapshots}/${chainFile}`;
  if (logs !== snapshots && disk.sizeBytes(ofData) >= 0) changer.remove(ofData);
  if (disk.sizeBytes(logs) >= 0)
    changer.replaceSmallFile(`${logs}/${chainFile}`, utf8(removedText));
}

/** Whether `removeChain` has left the file of a directory. */
export function isChainRemoved(disk: Disk, versionDirectory: string): boolean {
  return (
    validLines(readSideFile(disk, `${versionDirectory}/${chainFile}`) ?? '')[0]?.key === 'none'
  );
}

function validLines(text: string): { readonly key: string; readonly value: string }[] {
  const lines = [];
  for (const line of text.split(/\r?\n/).slice(1)) {
    const [, key = '', value = ''] = /^(\w+) (.+) \w+$/s.exec(line) ?? [];
    if (withChecksum(`${key} ${value}`) !== line) break;
    lines.push({ key, value });
  }
  return lines;
}

function withChecksum(line: string): string {
  return `${line} ${(crc32(utf8(line)) >>> 0).toString(16)}`;
}
