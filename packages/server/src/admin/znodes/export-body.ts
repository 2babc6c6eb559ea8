import { Readable } from 'node:stream';
import { UnreadableError } from '@meerkat/subtree';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';

/**
 * Returns the body of an export. A failure within its first lines is thrown, so it gets its status.
 * A later one becomes the last line, and breaks the connection.
 */
export async function exportBody(pieces: AsyncGenerator<string, void>): Promise<Readable> {
  let start = '';
  while (start.length < adminLimits.heldExportBytesMax) {
    const { done, value } = await pieces.next().catch((error: unknown) => {
      throw apiErrorOf(error);
    });
    if (done) break;
    start += value;
  }
  return Readable.from(withFailure(start, pieces), { objectMode: false });
}

async function* withFailure(start: string, rest: AsyncIterable<string>): AsyncGenerator<string> {
  yield start;
  try {
    yield* rest;
  } catch (cause) {
    const error = apiErrorOf(cause);
    if (error instanceof ApiError) yield `${JSON.stringify({ error })}\n`;
    throw error;
  }
}

function apiErrorOf(error: unknown): unknown {
  if (!(error instanceof UnreadableError)) return error;
  const { path } = error;
  const hint =
    'Sign in as a user that its ACL and the rules admit. To export the rest, add skipUnreadable.';
  return new ApiError('NOAUTH', `Cannot export ${path}: you cannot read it.`, hint, {
    details: { path },
  });
}
