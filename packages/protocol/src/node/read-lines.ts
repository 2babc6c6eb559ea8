import { byteOrderMarks, decodeLine, utf16Of } from './encodings.ts';
import { FileContentError } from './file-content-error.ts';
import { fileLimits } from './limits.ts';

/**
 * Yields each line of a stream as soon as it has ended, decoded as by `decodeText`. A CRLF that is
 * split between two chunks adds an empty line.
 *
 * @throws FileContentError for a line above `bytesMax`, and for UTF-32
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  bytesMax: number = fileLimits.lineBytesMax,
): AsyncGenerator<string> {
  let line = '';
  for await (const chunk of chunksWithoutUtf16(input)) {
    for (const [index, part] of chunk
      .toString('latin1')
      .split(/\r\n?|\n/)
      .entries()) {
      if (index > 0) yield decodeLine(line.replace(byteOrderMarks, ''));
      line = index > 0 ? part : line + part;
      if (line.length > bytesMax)
        throw new FileContentError(`a line has more than ${bytesMax} bytes; check the input`);
    }
  }
  if (line !== '') yield decodeLine(line.replace(byteOrderMarks, ''));
}

async function* chunksWithoutUtf16(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let start: Buffer | null = Buffer.alloc(0);
  let decoder: InstanceType<typeof TextDecoder> | null = null;
  for await (let chunk of input) {
    if (start !== null) {
      chunk = start = Buffer.concat([start, chunk]);
      // Two bytes show the encoding, and no command is shorter.
      if (start.length < 2) continue;
      const encoding = utf16Of(start);
      decoder = encoding === null ? null : new TextDecoder(encoding);
      start = null;
    }
    yield decoder === null ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
  if (start !== null) yield start;
}
