import { writeFile } from 'node:fs/promises';
import { gunzipSync } from 'node:zlib';
import { counted } from '@meerkat/api/text';
import {
  type ExportedZnode,
  formatEnd,
  formatHeader,
  formatZnode,
  parseExport,
} from '@meerkat/api/transfer';
import { decodeText, readBytes } from '@meerkat/protocol/node';
import { CliError, checkPath, noOptions, shellLimits } from '@meerkat/shell';
import { ownerOf } from '../../../../machine/file-owner.ts';
import { asUser } from '../../../../machine/service-user.ts';
import { clientTree } from '../base/client-tree.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { loadSubtree, reportEphemerals } from '../base/load-subtree.ts';
import { storeSubtree } from '../base/store-subtree.ts';

export const exportCommand: FriendlyCommand = {
  name: 'export',
  summary: 'write a subtree as JSON lines, to a new file or to the output',
  syntax: 'path [file]',
  options: noOptions,
  argsMin: 1,
  operands: ['path', 'file'],
  async run({ args: [, root = '', file] }, context) {
    const subtree = await loadSubtree(context, root);
    const text =
      formatHeader(root) + subtree.znodes.map(formatZnode).join('') + formatEnd(subtree.counts);
    if (Buffer.byteLength(text) > shellLimits.subtreeBytesMax) {
      throw new CliError(
        `${root} is too large to be imported again. Export its children one by one.`,
      );
    }
    // The escapes of `write` are those of JSON, so the output has the same values as a file.
    if (file === undefined) context.write(text);
    else
      await asUser(ownerOf(file), () =>
        writeFile(file, text, { flag: 'wx', mode: 0o600, flush: true }),
      ).catch(failTo('write', file));
    context.err(`Exported ${counted(subtree.znodes.length, 'znode')}.`);
    reportEphemerals(subtree, context);
    if (
      subtree.znodes.some(({ acl }) =>
        acl.some(({ scheme, id }) => scheme === 'digest' && id.endsWith(':x')),
      )
    ) {
      context.err(
        'Some ACLs cannot be restored: only the ADMIN right shows their password hashes.',
      );
    }
  },
};

export const importCommand: FriendlyCommand = {
  name: 'import',
  summary: 'create the znodes of an export at a path',
  syntax: '[-n] [-f] [-open] path file',
  options: {
    options: [
      { name: 'n', description: 'Only list the changes' },
      { name: 'f', description: 'Replace the data of existing znodes' },
      { name: 'open', description: 'Ignore the ACLs: new znodes are open to every client' },
    ],
  },
  argsMin: 2,
  operands: ['path', 'file'],
  async run({ args: [, root = '', file = ''], options }, context) {
    checkPath(root);
    const report = await storeSubtree(clientTree(context), root, await readExportFile(file), {
      dryRun: options.has('n'),
      overwrite: options.has('f'),
      ignoreAcls: options.has('open'),
    });
    const { applied, created, changed, unchanged, entries } = report;
    if (!applied) for (const { action, path } of entries) context.out(`${action} ${path}`);
    const outcome = applied ? 'Imported' : 'Would import';
    context.err(`${outcome} ${created} new, ${changed} changed and ${unchanged} unchanged znodes.`);
  },
};

/** Reads and validates a whole export. The file may be a pipe, and compressed with gzip. */
export async function readExportFile(file: string): Promise<ExportedZnode[]> {
  const text = await asUser(ownerOf(file), () => readBytes(file, shellLimits.subtreeBytesMax))
    .then(withoutGzip)
    .then((bytes) => decodeText(bytes, null))
    .catch(failTo('read', file));
  if (text === '') throw new CliError(`Cannot read ${file}: it is empty.`);
  return parseExport(text);
}

function withoutGzip(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const maxOutputLength = shellLimits.subtreeBytesMax;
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
