/** Formats local times like Java 17 in English. `Intl` is too slow for millions of them. */
import { formatDate } from '@meerkat/shell';

/** Returns a time as in the dump of a log: `11/20/26, 7:15:56 PM UTC`. */
export function logDate(timeMs: number): string {
  const date = new Date(timeMs);
  if (Number.isNaN(date.getTime())) return `${timeMs} ms`;
  const day = `${date.getMonth() + 1}/${date.getDate()}/${String(date.getFullYear()).slice(-2)}`;
  const hours = date.getHours();
  const time = `${hours % 12 || 12}${date.toTimeString().slice(2, 8)} ${hours < 12 ? 'AM' : 'PM'}`;
  return `${day}, ${time} ${zoneOf(date)}`;
}

/** Returns a time as in the dump of a snapshot: `Fri Nov 20 19:15:56 UTC 2026`. */
export function snapshotDate(timeMs: number): string {
  const date = new Date(timeMs);
  if (Number.isNaN(date.getTime())) return `${timeMs} ms`;
  const [weekday, month, day, year, time] = date.toString().split(' ');
  return `${weekday} ${month} ${day} ${time} ${zoneOf(date)} ${year}`;
}

/** The names of the local zone, by its few offsets. */
const zones = new Map<number, string>();

function zoneOf(date: Date): string {
  const offset = date.getTimezoneOffset();
  const zone = zones.get(offset) ?? formatDate(date.getTime()).split(' ')[4] ?? '';
  zones.set(offset, zone);
  return zone;
}
