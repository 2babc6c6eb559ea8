import { open, rm } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { bytesText, counted } from '@meerkat/api/text';
import { joinPaths } from '@meerkat/protocol';
import { decodeText, readBytes } from '@meerkat/protocol/node';
import { CliError, checkPath, noOptions, shellLimits } from '@meerkat/shell';
import {
  type ExportedZnode,
  exportTree,
  isMasked,
  type LiveTree,
  noCounts,
  parseExport,
  planImport,
  Written,
} from '@meerkat/subtree';
import { ownerOf } from '../../../../machine/file-owner.ts';
import { asUser } from '../../../../machine/service-user.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { readSubtree, reportEphemerals } from '../base/read-subtree.ts';
import { runSeries } from '../base/run-series.ts';
import { messageOf, messageOption, undoOffer } from '../base/undo-offer.ts';

export const exportCommand: FriendlyCommand = {
  name: 'export',
  summary: 'write a subtree as JSON lines, to a new file or to the output',
  syntax: 'path [file]',
  options: noOptions,
  argsMin: 1,
  operands: ['path', 'file'],
  async run({ args: [, root = '', file] }, context) {
    const counts = noCounts();
    let [hasMasked, lacksKinds, bytes] = [false, false, 0];
    const onZnode = ({ acl, unknown }: ExportedZnode): void => {
      lacksKinds ||= unknown !== undefined;
      hasMasked ||= acl.some(isMasked);
    };
    const copy = async (write: (text: string) => unknown): Promise<void> => {
      for await (const text of readSubtree(context, root, { counts, onZnode }, exportTree)) {
        await write(text);
        bytes += Buffer.byteLength(text);
      }
    };
    // The escapes of `write` are those of JSON, so the output has the same values as a file.
    await (file === undefined ? copy(context.write) : writeNewFile(file, copy));
    context.err(`Exported ${counted(counts.znodes, 'znode')}.`);
    reportEphemerals(counts, context);
    if (counts.changed !== undefined)
      context.err(
        `${joinPaths(root, counts.changed)} has changed during the export, so only import -accept takes the file.`,
      );
    if (lacksKinds)
      context.err(
        'ZooKeeper does not show containers and TTL znodes, so they are exported as persistent.',
      );
    if (hasMasked)
      context.err(
        'Some ACLs cannot be restored: only the ADMIN right shows their password hashes.',
      );
    if (bytes > shellLimits.importBytesMax)
      context.err(
        `An import takes up to ${bytesText(shellLimits.importBytesMax)}. For that, export the children one by one.`,
      );
  },
};

/** Creates a private file, and removes it again unless `copy` has written all of it. */
async function writeNewFile(
  file: string,
  copy: (write: (text: string) => Promise<void>) => Promise<void>,
): Promise<void> {
  const [owner, fail] = [ownerOf(file), failTo('write', file)];
  const handle = await asUser(owner, () => open(file, 'wx', 0o600)).catch(fail);
  try {
    await copy((text) => handle.writeFile(text).catch(fail));
    await handle.sync().catch(fail);
  } catch (error) {
    await asUser(owner, () => rm(file, { force: true }));
    throw error;
  } finally {
    await handle.close();
  }
}

export const importCommand: FriendlyCommand = {
  name: 'import',
  summary: 'create the znodes of an export at a path',
  syntax: '[-n] [-f] [-open] [-accept] [-m message] path file',
  options: {
    options: [
      { name: 'n', description: 'Only list the changes' },
      { name: 'f', description: 'Replace the data of existing znodes' },
      { name: 'open', description: 'Ignore the ACLs: new znodes are open to every client' },
      { name: 'accept', description: 'Take an export whose source has changed while it was read' },
      messageOption,
    ],
  },
  argsMin: 2,
  operands: ['path', 'file'],
  async run({ args: [, root = '', file = ''], options }, context) {
    checkPath(root);
    const text = await readExportFile(file);
    const flags = {
      overwrite: options.has('f'),
      ignoreAcls: options.has('open'),
      acceptChanges: options.has('accept'),
    };
    const plan = (tree: LiveTree) => planImport(tree, root, parseExport(text), flags);
    const words = { verb: 'written', rest: 'To write the rest, run the command again.' };
    const isDryRun = options.has('n');
    const written = new Written('import', messageOf({ options }));
    const preview = await runSeries(context, { plan }, written, words, isDryRun);
    const { counts, paths } = preview;
    if (isDryRun) {
      for (const path of paths.set) context.out(`change ${path}`);
      for (const path of paths.create) context.out(`create ${path}`);
    }
    const numbers = `${counts.create} new, ${counts.set} changed and ${preview.noteCount('unchanged')} unchanged`;
    context.err(`${isDryRun ? 'Would import' : 'Imported'} ${numbers} znodes.`);
    if (written.zxids.length > 0) context.err(await undoOffer(context, written));
  },
};

/** Returns the text of an export. The file may be a pipe, and compressed with gzip. */
export async function readExportFile(file: string): Promise<string> {
  const text = await asUser(ownerOf(file), () => readBytes(file, shellLimits.importBytesMax))
    .then(withoutGzip)
    .then((bytes) => decodeText(bytes, null))
    .catch(failTo('read', file));
  if (text === '') throw new CliError(`Cannot read ${file}: it is empty.`);
  return text;
}

function withoutGzip(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const maxOutputLength = shellLimits.importBytesMax;
  try {
    return gunzipSync(bytes, { maxOutputLength });
  } catch (cause) {
    const problem =
      cause instanceof RangeError
        ? `holds over ${maxOutputLength} bytes`
        : 'is damaged or truncated';
    throw new Error(`its gzip stream ${problem}`, { cause });
  }
}

function failTo(action: string, file: string): (error: Error) => never {
  return ({ message }) => {
    // Node's message is `EEXIST: file already exists, open 'a'`.
    const reason = /^\w+: ([^,]+)/.exec(message)?.[1] ?? message;
    throw new CliError(`Cannot ${action} ${file}: ${reason}.`);
  };
}
