import { bytesText, elapsedText, latencyText, localWording } from '@meerkat/api/text';
import { language, t } from './translate.ts';

/** Stands for a value that is not known. */
export const unknown = '–';

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 });

/** `1,204`, or two significant digits for small numbers: `0.31`. */
export function formatNumber(value: number | null | undefined): string {
  if (value === null || value === undefined) return unknown;
  return (Math.abs(value) < 10 ? short : whole).format(value);
}

/** A latency: `0.31 ms`. */
export function formatLatency(ms: number | null | undefined): string {
  return ms === null || ms === undefined ? unknown : latencyText(ms);
}

/** A size: `412 B`, `1.5 MB`. */
export function formatBytes(bytes: number | null | undefined): string {
  return bytes === null || bytes === undefined ? unknown : bytesText(bytes);
}

/** A duration in its largest unit: `40 s`, `9 min`. */
export function formatSpan(ms: number): string {
  return elapsedText(ms - (ms % 1000), language.value);
}

/** The age of an event: `40 s ago`. */
export function formatAge(ms: number): string {
  return ms < 1000 ? t('just now') : t('{span} ago', { span: formatSpan(ms) });
}

/** The local time of day: `14:03:20`. */
export function formatClock(timeMs: number): string {
  return new Date(timeMs).toTimeString().slice(0, 8);
}

/** The local time, with the date unless it is today's. */
export function formatMoment(timeMs: number, nowMs: number): string {
  return localWording(language.value, nowMs).time(timeMs);
}

/** The time in UTC, for tooltips. */
export function formatUtc(timeMs: number): string {
  return new Date(timeMs).toISOString().replace('T', ' ').replace('Z', ' UTC');
}

/** A share from 0 to 1: `74 %`. */
export function formatShare(share: number | null | undefined): string {
  return share === null || share === undefined ? unknown : `${Math.floor(share * 100)} %`;
}
