import { isSeedOptions } from './checks.ts';
import { chosenOptions, type SeedOptions } from './seed-run.ts';

/** The contents of a link to a moment of a seed. */
export interface SeedLink {
  readonly options: SeedOptions;
  /** The hash of the trace that the sender has seen. Another build may give another one. */
  readonly hash?: string | undefined;
  /** The release that has made the link. */
  readonly version?: string | undefined;
  readonly language?: string | undefined;
  readonly timeMs?: number | undefined;
  /** See `Position`. */
  readonly eventCount?: number | undefined;
}

/** Returns the fragment of an address, with its `#`. */
export function encodeSeedLink(link: SeedLink): string {
  const { options, hash, version, language, timeMs, eventCount } = link;
  const fragment = new URLSearchParams(chosenOptions(options));
  const others = { hash, v: version, lang: language, t: timeMs, e: eventCount };
  for (const [key, value] of Object.entries(others)) {
    if (value !== undefined) fragment.set(key, String(value));
  }
  return `#${fragment.toString()}`;
}

/** Reads the fragment of an address. Returns null if the seed is missing or a field is invalid. */
export function decodeSeedLink(fragment: string): SeedLink | null {
  const fields = Object.fromEntries(new URLSearchParams(fragment.replace(/^#/, '')));
  const { recipe, fault, voters, spares, hash, v: version, lang: language } = fields;
  const [seed, timeMs, eventCount] = [fields.seed, fields.t, fields.e].map(numberOf);
  const options = { seed, recipe, fault, voters, spares, plain: 'plain' in fields };
  if (!isSeedOptions(options)) return null;
  if (Number.isNaN(timeMs) || !Number.isInteger(eventCount ?? 0)) return null;
  if (hash !== undefined && !/^\d{1,9}-[\da-f]{8}$/.test(hash)) return null;
  return { options, hash, version, language, timeMs, eventCount };
}

function numberOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return /^\d+(\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
}
