import { FileContentError } from './file-content-error.ts';
import { fileLimits } from './limits.ts';
import { decodeText } from './text.ts';

/**
 * Yields each line of a stream as soon as it has ended, decoded by `decodeText`. Node's `readline`
 * has no limit for a line, and replaces invalid bytes without an error.
 *
 * @throws FileContentError for a line that is above `bytesMax` or not in UTF-8
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  bytesMax: number = fileLimits.lineBytesMax,
): AsyncGenerator<string> {
  let line = '';
  let number = 1;
  let endsWithCr = false;
  const decoded = (): string => decodeText(Buffer.from(line, 'latin1'), undefined, number++);
  for await (const chunk of input) {
    const text = chunk.toString('latin1', endsWithCr && chunk[0] === 0x0a ? 1 : 0);
    endsWithCr = chunk.at(-1) === 0x0d;
    for (const [index, part] of text.split(/\r\n?|\n/).entries()) {
      if (index > 0) yield decoded();
      line = index > 0 ? part : line + part;
      if (line.length > bytesMax)
        throw new FileContentError(`a line has more than ${bytesMax} bytes; check the input`);
    }
  }
  if (line !== '') yield decoded();
}
