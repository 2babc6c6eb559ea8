/** Turns the texts of the form for a rule into its fields. They may have the units of the page. */
import type { Rule, RuleBody } from '@meerkat/api';
import { ruleClientOf } from '../base/client-names.ts';
import { t } from '../language/translate.ts';

/** The inputs for each kind of rule. */
export const ruleFields = {
  block: [
    {
      name: 'durationMs',
      label: 'Duration, as in 10 min; empty until it is removed',
      parse: duration,
    },
  ],
  limit: [
    { name: 'requestsPerSecond', label: 'Requests per second on each member', parse: rate },
    { name: 'bytesPerSecond', label: 'Bytes per second on each member', parse: size },
  ],
  confine: [
    { name: 'write', label: 'Subtrees that it may write, with commas', parse: paths },
    { name: 'read', label: 'Subtrees that it may only read, with commas', parse: paths },
  ],
} as const;

/** Returns the body of `POST /rules`. @throws Error with a message for the user */
export function ruleOf(
  kind: Rule['kind'],
  typedClient: string,
  texts: Readonly<Record<string, string>>,
): RuleBody {
  const client =
    ruleClientOf(typedClient) ??
    fail(
      t('“{text}” is no address or user. Copy one from Costs, as in 10.0.3.7 or digest:app.', {
        text: typedClient.trim(),
      }),
    );
  const values = ruleFields[kind].flatMap(({ name, parse }) => {
    const text = texts[name]?.trim();
    return text ? [[name, parse(text)] as const] : [];
  });
  if (kind === 'limit' && values.length === 0)
    fail(t('A limit needs a positive number of requests, of bytes, or of both.'));
  if (kind === 'confine' && values.every(([, value]) => Array.isArray(value) && value.length === 0))
    fail(t('Name a subtree. Without one, the client would lose all access. To stop it, block it.'));
  return { kind, client, ...Object.fromEntries(values) };
}

function duration(text: string): number {
  return (
    quantity(text, [
      [/^(s|secs?|seconds?|秒)$/, 1000],
      [/^(m|mins?|minutes?|分钟|)$/, 60_000],
      [/^(h|hours?|小时)$/, 3_600_000],
      [/^(d|days?|天)$/, 86_400_000],
    ]) ?? fail(t('“{text}” is no duration above 0. Type one like 30 s, 10 min or 2 h.', { text }))
  );
}

function rate(text: string): number {
  return (
    quantity(text, [[/^(requests)?(\/s)?$/, 1]]) ??
    fail(
      t('“{text}” is no rate of 1 or more. Type one like 500. To stop a client, block it.', {
        text,
      }),
    )
  );
}

function size(text: string): number {
  const units = ['', 'k', 'm', 'g'].map(
    (prefix, power) =>
      [new RegExp(`^(${prefix}b)${prefix ? '' : '?'}(/s)?$`), 1000 ** power] as const,
  );
  return (
    quantity(text, units) ??
    fail(
      t('“{text}” is no size of 1 B or more. Type one like 500 kB. To stop a client, block it.', {
        text,
      }),
    )
  );
}

/** The list of rules has spaces between its paths. */
function paths(text: string): string[] {
  const parts = text.split(/[,，]|\s(?=\/)/).map((path) => path.trim());
  return parts
    .filter(Boolean)
    .map((path) => (path.startsWith('/') ? path : `/${path}`).replace(/(.)\/$/, '$1'));
}

/** Reads a number like `1,500` or `1.5` with one of the units; undefined unless it is 1 or more. */
function quantity(text: string, units: readonly (readonly [RegExp, number])[]): number | undefined {
  const [, digits = '', unit = ''] = /^(\d+(?:,\d{3})*(?:\.\d+)?)\s*(\D*)$/.exec(text) ?? [];
  const [, factor = 0] = units.find(([form]) => form.test(unit.toLowerCase())) ?? [];
  const value = Number(digits.replaceAll(',', '')) * factor;
  return value >= 1 && value < 1e15 ? Math.round(value) : undefined;
}

function fail(message: string): never {
  throw new Error(message);
}
