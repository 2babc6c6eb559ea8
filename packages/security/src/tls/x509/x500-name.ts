import { isUtf8 } from 'node:buffer';
import { DerError, DerValue, Tag } from './der.ts';

/**
 * Formats a distinguished name like Java's `X500Principal.getName` (RFC 2253). The text is the id
 * in ACLs of the scheme `x509`. Node's `subject` has another order and other escapes.
 *
 * @throws DerError when the name is malformed
 */
export function formatX500Name(der: Buffer): string {
  const parts = Array.from(new DerValue(der), (set) => Array.from(set, formatAttribute).join('+'));
  return parts.reverse().join(',');
}

/** The values of the attribute `CN` in a distinguished name. */
export function commonNamesIn(name: DerValue): string[] {
  const attributes = [...name].flatMap((set) => [...set]);
  return attributes
    .filter((attribute) => keywords.get(attribute.child(0).oid()) === 'CN')
    .flatMap((attribute) => textOf(attribute.child(1)) ?? []);
}

const keywords: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);

function formatAttribute(attribute: DerValue): string {
  const oid = attribute.child(0).oid();
  const value = attribute.child(1);
  const keyword = keywords.get(oid);
  const text = keyword === undefined ? null : textOf(value);
  return `${keyword ?? oid}=${text === null ? `#${value.bytes.toString('hex')}` : escapeText(text)}`;
}

/** Decodes a string without loss, so that different names never have the same text. */
function textOf({ tag, content }: DerValue): string | null {
  switch (tag) {
    case Tag.utf8String:
      if (!isUtf8(content)) throw new DerError('a name is not valid UTF-8');
      return content.toString('utf8');
    case Tag.printableString:
    case Tag.teletexString:
    case Tag.ia5String:
    case Tag.generalString:
      return content.toString('latin1');
    case Tag.bmpString:
      if (content.length % 2 !== 0) throw new DerError('a name is not valid UTF-16');
      return Buffer.from(content).swap16().toString('utf16le');
    default:
      return null;
  }
}

function escapeText(text: string): string {
  const characters = text.split('');
  const isInner = (character: string): boolean => character !== ' ' && character !== '\r';
  const first = characters.findIndex(isInner);
  const last = characters.findLastIndex(isInner);
  const escaped = characters.map((character, at) => {
    if (character === '\0') return '\\00';
    return at < first || at > last || ',=+<>#;"\\'.includes(character)
      ? `\\${character}`
      : character;
  });
  return escaped.join('');
}
