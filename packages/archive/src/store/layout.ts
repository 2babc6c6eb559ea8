/**
 * The keys of a store. Stored format: do not change.
 *
 * ```
 * repository.json
 * drills/<number>.json
 * <line>/backup.json
 * <line>/history.json
 * <line>/rivals/<line>.json
 * <line>/ranges/<range>.json
 * <line>/snapshots/snapshot.<zxid>.<tag>.gz, and .json
 * <line>/logs/<range>/<day>/log.<zxid>.gz
 * <line>/authors/<server>/<zxid>.<offset>.gz
 * ```
 *
 * Lines and ranges are numbered from 1. All numbers have leading zeros, so keys sort by them.
 */
import { asZxid, type Zxid } from '@meerkat/protocol';

/** The key of a store's settings. */
export const repositoryKey = 'repository.json';

/** Returns the number of a line or a range as it appears in keys. */
export function numberName(number: number): string {
  return String(number).padStart(6, '0');
}

/** Returns the number at the start of a key or a name; null if there is none. */
export function leadingNumber(name: string): number | null {
  return /^\d{6}[/.]/.test(name) ? Number(name.slice(0, 6)) : null;
}

/** Returns a zxid as it appears in keys. */
export function zxidName(zxid: number): string {
  return zxid.toString(16).padStart(16, '0');
}

/** Returns the zxid in the last part of a key; null if there is none. */
export function zxidOfKey(key: string): Zxid | null {
  const digits = /\/(?:log\.|snapshot\.)?(00[01][0-9a-f]{13})(?:\.[^/]*)?$/.exec(key)?.[1];
  return digits === undefined ? null : asZxid(Number.parseInt(digits, 16));
}

/** Returns the day of a time in UTC, as `2026-12-17`. */
export function dayName(timeMs: number): string {
  const clampedMs = Math.min(Math.max(timeMs, 0), Date.UTC(9999, 0));
  return new Date(clampedMs).toISOString().slice(0, 10);
}

/** Returns the end of the day in the key of a segment, ms since 1970. */
export function dayEndOf(key: string): number {
  return Date.parse(key.split('/').at(-2) ?? '') + 86_400_000;
}
