import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { checkPath, decodeUtf8, FrameDecoder, PathFault, pathFaultOf } from '@meerkat/protocol';
import { framed, readWholeAndInPieces } from '../inputs.ts';
import type { Target } from '../target.ts';

/** A stream of frames. Each frame is read as a text and as a path. */
export function frames(): Target {
  const texts = ['/', '/a/b.c/..d', '/猫/é', '😀', ''].map((text) => framed(Buffer.from(text)));
  return {
    seeds: [...texts, Buffer.concat(texts)],
    run(input) {
      const bodies = readWholeAndInPieces(input, decodeFrames);
      for (const body of bodies) checkText(body);
      return bodies.length > 0;
    },
  };
}

function decodeFrames(pieces: readonly Buffer[]): Buffer[] {
  const bodies: Buffer[] = [];
  const decoder = new FrameDecoder(0xfffff);
  let receivedBytes = 0;
  for (const piece of pieces) {
    decoder.push(piece, 0, piece.length, {
      onFrame: (bytes, start, end) => bodies.push(Buffer.from(bytes.subarray(start, end))) > 0,
      onBadLength: () => {},
    });
    receivedBytes += piece.length;
    assert.ok(decoder.partialBytes <= 64 + 2 * receivedBytes, 'a length alone allocates nothing');
  }
  return bodies;
}

function checkText(bytes: Buffer): void {
  const text = decodeUtf8(bytes, 0, bytes.length);
  if (isUtf8(bytes)) assert.equal(text, bytes.toString());
  else assert.ok(text.includes('\ufffd'), 'malformed bytes become replacement characters');
  const isPath = pathFaultOf(checkPath(bytes, 0, bytes.length)) === PathFault.none;
  assert.equal(isPath, text === '/' || validPath.test(text), 'both rules for paths agree');
}

/** The rules of `PathUtils.validatePath`. */
const validPath = /^(\/(?!\.\.?(\/|$))[ -.0-~\u00a0-\ud7ff\uf900-\uffef]+)+$/;
