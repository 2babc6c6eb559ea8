/** Reads the times that users type or paste. Imports nothing: every command loads it. */

/**
 * Returns a time in ms since 1970; undefined for another text or a day that does not exist. A time
 * needs its zone, since those of servers and operators often differ.
 *
 * | Form | Examples |
 * |---|---|
 * | a time ago | `-1h30m`, `10m ago` |
 * | ISO 8601 and RFC 3339 | `2026-12-26T13:00+08`, `2026-12-26 13:00:00,123 +0800` |
 * | mail and HTTP | `Sat, 26 Dec 2026 05:00:00 GMT` |
 * | `date`, zkCli and git | `Sat Dec 26 05:00:00 UTC 2026`, `Sat Dec 26 13:00:00 2026 +0800` |
 * | seconds since 1970 | `@1798261200` |
 */
export function parseTime(text: string, nowMs: number): number | undefined {
  const words = text.trim();
  const agoMs = parseDuration(/^-(.+)$/.exec(words)?.[1] ?? /^(.+) ago$/.exec(words)?.[1] ?? '');
  if (agoMs !== undefined) return nowMs - agoMs;
  if (/^@\d{1,11}$/.test(words)) return Number(words.slice(1)) * 1000;
  const fields = forms.map((form) => form.exec(words)?.groups).find(Boolean);
  return fields && timeOf(fields);
}

/** Returns a duration such as `35d` or `1h30m` in ms; undefined for another text. */
export function parseDuration(text: string): number | undefined {
  if (!/^(\d{1,7}(ms|[smhd])){1,5}$/.test(text)) return undefined;
  return [...text.matchAll(/(\d+)(\D+)/g)].reduce(
    (sumMs, [, count, unit]) => sumMs + Number(count) * unitsMs[unit as keyof typeof unitsMs],
    0,
  );
}

function timeOf(fields: Readonly<Record<string, string | undefined>>): number | undefined {
  const { year, month = '', day, clock, fraction, zoneHours, zoneMinutes = '00' } = fields;
  const monthNumber = months.indexOf(month.toLowerCase()) + 1 || month;
  const date = [year, monthNumber, day].map((part) => String(part).padStart(2, '0')).join('-');
  const zone = zoneHours === undefined ? 'Z' : `${zoneHours}:${zoneMinutes}`;
  const timeMs = Date.parse(`${date}T${clock}${fraction ? `.${fraction}` : ''}${zone}`);
  // Date.parse takes 30 February for a day in March.
  return Number.isNaN(timeMs) || !new Date(date).toJSON().startsWith(date) ? undefined : timeMs;
}

const unitsMs = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');

const weekday = '(?:(?:mon|tue|wed|thu|fri|sat|sun),? )?';
const year = String.raw`(?<year>\d{4})`;
const monthName = `(?<month>${months.join('|')})`;
const day = String.raw`(?<day>\d\d?)`;
const clock = String.raw`(?<clock>\d\d:\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)[.,](?<fraction>\d+))?`;
/** Other names of zones are ambiguous: CST is in China, Cuba and Chicago. */
const zone = String.raw`(?:Z|UTC|GMT|(?:UTC|GMT)?(?<zoneHours>[+-]\d\d)(?::?(?<zoneMinutes>\d\d))?)`;
/** Go and Java print the name of the zone after its offset. */
const zoneName = String.raw`(?:(?<=\d) [a-z]{3,5}|\[[\w/+-]+\])?`;

const forms = [
  String.raw`${year}-(?<month>\d\d)-(?<day>\d\d)[T ]${clock} ?${zone}${zoneName}`,
  `${weekday}${day} ${monthName} ${year} ${clock} ${zone}`,
  `${weekday}${monthName} +${day} ${clock} ${zone} ${year}`,
  `${weekday}${monthName} +${day} ${clock} ${year} ${zone}`,
].map((form) => new RegExp(`^${form}$`, 'i'));
