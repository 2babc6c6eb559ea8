import { isUtf8 } from 'node:buffer';
import { apiLimits } from '@meerkat/api';
import {
  type ExportedZnode,
  ExportFormatError,
  type ExportGaps,
  parseExport,
} from '@meerkat/subtree';
import { ApiError } from '../base/api-error.ts';
import { linesType } from '../znodes/routes.ts';

/**
 * Returns the body of an import as text, and a function that yields its znodes.
 *
 * @throws ApiError if it is no export, or too large; the same from that function
 */
export function importedZnodes(body: unknown): {
  text: string;
  znodes: () => Generator<ExportedZnode, ExportGaps>;
} {
  if (!Buffer.isBuffer(body) || !isUtf8(body)) {
    const message = 'The body is not JSON lines in UTF-8.';
    throw new ApiError('BADCONTENTTYPE', message, `Send an export as ${linesType}.`);
  }
  const text = body.toString();
  if (text.trim() === '') {
    const hint = 'Check that the export has succeeded, and send it with curl --data-binary @file.';
    throw new ApiError('BADARGUMENTS', 'Cannot import: the body is empty.', hint);
  }
  return { text, znodes: () => znodesOf(text) };
}

function* znodesOf(text: string): Generator<ExportedZnode, ExportGaps> {
  try {
    return yield* parseExport(text, apiLimits.importZnodesMax);
  } catch (error) {
    if (!(error instanceof ExportFormatError)) throw error;
    const hint = 'Send a complete export. For a very large one, use import in meerkat shell.';
    throw new ApiError('BADARGUMENTS', `${error.message}.`, hint);
  }
}
