import { isUtf8 } from 'node:buffer';
import {
  type ExportedZnode,
  ExportFormatError,
  parseExport,
  type TreeWrite,
} from '@meerkat/api/transfer';
import type { MultiOperation, ZooKeeper } from '@meerkat/client';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { linesType } from '../znodes/routes.ts';
import { aclOf } from './write-arguments.ts';
import { writeError } from './write-errors.ts';

/**
 * Returns the znodes in the body of an import.
 *
 * @throws ApiError if it is no export, or too large
 */
export function importedZnodes(body: unknown, lineCharactersMax: number): ExportedZnode[] {
  if (!Buffer.isBuffer(body) || !isUtf8(body)) {
    const message = 'The body is not JSON lines in UTF-8.';
    throw new ApiError('BADCONTENTTYPE', message, `Send an export as ${linesType}.`);
  }
  const text = body.toString();
  if (text.trim() === '') {
    const hint = 'Check that the export has succeeded, and send it with curl --data-binary @file.';
    throw new ApiError('BADARGUMENTS', 'Cannot import: the body is empty.', hint);
  }
  try {
    return parseExport(text, {
      znodesMax: adminLimits.importZnodesMax,
      lineCharactersMax,
    });
  } catch (error) {
    if (!(error instanceof ExportFormatError)) throw error;
    const hint = 'Send a complete export. For a very large one, use import in meerkat shell.';
    throw new ApiError('BADARGUMENTS', `${error.message}.`, hint);
  }
}

/** Applies a batch of an import. */
export async function writeImported(zk: ZooKeeper, writes: readonly TreeWrite[]): Promise<void> {
  const operations = writes.map(
    (write): MultiOperation =>
      write.op === 'create' ? { ...write, acl: aclOf(write.acl) } : { ...write, op: 'setData' },
  );
  try {
    await zk.multi(operations);
  } catch (error) {
    // The index within a batch means nothing to the sender.
    throw writeError(error, {});
  }
}
