import { errorText } from '@meerkat/protocol';
import { InvalidArgumentError } from 'commander';
import { parseHosts } from './dial.ts';

/** Makes commander report errors of `parse` as invalid arguments. */
export function asArgument<T>(parse: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      throw new InvalidArgumentError(errorText(error));
    }
  };
}

/** Returns a parser of whole numbers in a range, including its ends. */
export function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < least || value > most) {
      throw new InvalidArgumentError(`Expected a whole number from ${least} to ${most}.`);
    }
    return value;
  };
}

/** Parses one of several options `-D key=value`, and adds it to the earlier ones. */
export function keyValue(
  text: string,
  earlier?: Readonly<Record<string, string>>,
): Record<string, string> {
  const [, key, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (key === undefined) throw new InvalidArgumentError('Expected key=value.');
  return { ...earlier, [key]: value };
}

/** Parses the path of a znode. A slash at its end is removed. */
export function znodePath(text: string): string {
  if (text.startsWith('/')) return text.replace(/(?<=.)\/$/, '');
  throw new InvalidArgumentError('Expected a path that starts with /.');
}

/** Parses a session id, and returns it in hexadecimal. */
export function sessionId(text: string): string {
  if (/^0x[0-9a-f]{1,16}$/i.test(text)) return `0x${BigInt(text).toString(16)}`;
  // Java's admin server and kazoo print ids as signed decimal numbers.
  if (/^-?\d{1,19}$/.test(text)) return `0x${BigInt.asUintN(64, BigInt(text)).toString(16)}`;
  throw new InvalidArgumentError('Expected a session id, as in 0x1000a2f.');
}

/** Leading zeros are refused, because Java would read an octal number. */
export function javaNumber(text: string): number {
  const value = Number(text);
  if (/^(0|-?[1-9]\d*|0x[\da-f]+)$/i.test(text) && Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError('Expected a decimal number, or a hexadecimal one after 0x.');
}

/** Checks a list of client addresses. */
export function hostsArgument(text: string): string {
  asArgument(parseHosts)(text);
  return text;
}
