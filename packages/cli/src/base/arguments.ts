// Loaded at every start of the command: imports only types and small modules from other packages.
import { parseDuration, parseTime } from '@meerkat/api/time';
import type { Point } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withChangeOptions } from './change.ts';

/** Explains points, for the help of a command. */
export const pointHelp: string =
  'A point in time is a zxid (0x5000a1f14), a time ago (-90s, -15m, -2h, -7d), a time with its zone\n' +
  '(2026-12-17T03:00Z, "2026-12-17 11:00:00+08:00"), or latest.';

/** The places that stand for a file, for the help of a command. */
export const placeHelp =
  'a data directory, a zoo.cfg or a backup store; default: the member on this machine';

/** Returns the option `--source`, whose value is for `openSource`. */
export function sourceOption(): Option {
  return new Option('--source <place>', 'a backup store, a zoo.cfg or a data directory').env(
    'MEERKAT_STORE',
  );
}

/** A hook that makes a typed `--store` the source, in place of `MEERKAT_STORE`. */
export function storeAsSource(command: Command): void {
  const isTyped = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
  if (isTyped('store') && !isTyped('source')) {
    command.setOptionValue('source', command.getOptionValue('store'));
  }
}

/**
 * Whether a command asks an admin server instead of reading files. `--url` prevails over
 * `MEERKAT_STORE`, and is an error together with a typed source.
 *
 * @param ignoresVariable whether `MEERKAT_STORE` never counts
 */
export function asksMember(command: Command, ignoresVariable = false): boolean {
  const isTyped = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
  if (!isTyped('source') && !isTyped('store'))
    return ignoresVariable || isTyped('url') || !command.getOptionValue('source');
  if (isTyped('url')) command.error("error: option '--url' cannot be used with a source or store");
  return false;
}

/** Adds `--at` and `--before`. */
export function withPointOptions(command: Command): Command {
  const before = new Option('--before <point>', 'the state just before this point in time');
  return command
    .option('--at <point>', 'the state at this point in time', pointArgument)
    .addOption(before.argParser(pointArgument).conflicts('at'));
}

/** Parses a point of the command line. */
export function pointArgument(text: string): Point {
  return parsePoint(text, Date.now());
}

/** Parses a point. */
export function parsePoint(text: string, nowMs: number): Point {
  if (text === 'latest') return { kind: 'latest' };
  if (/^0x/i.test(text)) return { kind: 'zxid', zxid: zxidArgument(text) };
  const timeMs = parseTime(text, nowMs);
  if (timeMs !== undefined) return { kind: 'time', timeMs };
  throw new InvalidArgumentError(pointHelp);
}

/** Parses a zxid in hexadecimal. */
export function zxidArgument(text: string): Zxid {
  if (/^0x[0-9a-f]+$/i.test(text) && Number.isSafeInteger(Number(text)))
    return Number(text) as Zxid;
  throw new InvalidArgumentError('Expected a zxid, as in 0x5000a1f14.');
}

/** Parses a duration such as `35d` or `1h30m`, and returns it in ms. */
export function durationArgument(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs !== undefined) return durationMs;
  throw new InvalidArgumentError('Expected a duration, as in 90s, 15m, 1h30m or 7d.');
}

/** Adds the options of a command that overwrites or deletes data, which needs `--apply`. */
export function withApplyOptions(command: Command): Command {
  return withChangeOptions(
    command.option('--apply', 'write; without it, the command is a dry run'),
  );
}

/** Returns `--unverified-is-fine`, for the commands that write a past state. */
export function unverifiedOption(): Option {
  return new Option('--unverified-is-fine', 'accept an election that no digest can verify');
}
