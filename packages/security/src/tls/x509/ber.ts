import { tlsLimits } from '../base/limits.ts';
import { DerError, DerValue, Tag } from './der.ts';

/**
 * Reads a value that may have indefinite lengths and octet strings in pieces (X.690, 8), as in the
 * stores of Bouncy Castle and of browsers.
 *
 * @throws DerError
 */
export function fromBer(source: Buffer): DerValue {
  return convert(source, 0, 0).value;
}

function convert(source: Buffer, start: number, depth: number): { value: DerValue; end: number } {
  if (depth > tlsLimits.berDepthMax) throw new DerError('values are nested too deeply');
  const tag = source[start] ?? 0;
  const isConstructed = (tag & constructed) !== 0;
  const whole = isConstructed && source[start + 1] === 0x80 ? null : new DerValue(source, start);
  const end = start + (whole?.bytes.length ?? 0);
  if (whole !== null && !isConstructed) return { value: whole, end };
  const inner = whole?.content ?? source.subarray(start + 2);
  const children: DerValue[] = [];
  let at = 0;
  while (whole === null ? inner[at] !== 0 || inner[at + 1] !== 0 : at < inner.length) {
    const child = convert(inner, at, depth + 1);
    children.push(child.value);
    at = child.end;
  }
  const value =
    tag === (Tag.octetString | constructed)
      ? encode(Tag.octetString, Buffer.concat(children.map(({ content }) => content)))
      : encode(tag, Buffer.concat(children.map(({ bytes }) => bytes)));
  // Two zeros end an indefinite length.
  return { value, end: whole === null ? start + at + 4 : end };
}

function encode(tag: number, content: Buffer): DerValue {
  const digits: number[] = [];
  for (let rest = content.length; rest > 0; rest >>>= 8) digits.unshift(rest & 0xff);
  const length = content.length < 0x80 ? [content.length] : [0x80 + digits.length, ...digits];
  return new DerValue(Buffer.concat([Buffer.of(tag, ...length), content]));
}

const constructed = 0x20;
