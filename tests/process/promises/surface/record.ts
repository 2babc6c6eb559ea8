import { readFileSync, writeFileSync } from 'node:fs';

/*
 * A record is a sorted list of facts, one on each line, that programs rely on. Most facts hold as
 * long as their line is there. Three kinds also follow from a stronger fact:
 *
 * - `… requires members [a b]` holds if fewer are required.
 * - `… gives string or nothing` holds if the value is always there.
 * - `… takes "a"` holds if any string is taken.
 *
 * A new fact fails the test until `npm run surface` has recorded it, and that command refuses to
 * drop a fact. Do not delete lines of a record by hand, unless no release has had them. Each member
 * of a union is a fact, so a wider type or a new optional argument only adds facts. Types that are
 * not exported are described where they are used, so their names and files can change.
 *
 * The records do not have the output of `--json`, the fields of the audit log, the znodes of
 * recipes, or the interfaces of the image, the chart and the Debian package.
 */

/** The command that adds new facts to the records. */
export const updateCommand = 'npm run surface';

/** The difference between a record and the present facts. */
export interface Difference {
  /** Recorded facts that no longer hold. */
  readonly lost: readonly string[];
  /** Present facts that the record lacks. */
  readonly added: readonly string[];
}

/** The fact that a program has to pass these members, arguments or options, and no others. */
export function requirement(
  place: string,
  kind: string,
  names: readonly (string | number)[],
): string {
  return `${place} requires ${kind} [${names.map(String).sort().join(' ')}]`;
}

/** Reads the facts of a record. */
export function readRecord(path: string): Set<string> {
  return new Set(readFileSync(path, 'utf8').match(/.+/g));
}

/** Compares a record with the present facts. */
export function compare(recorded: ReadonlySet<string>, facts: Iterable<string>): Difference {
  const present = new Set(facts);
  return {
    lost: [...recorded].filter((fact) => !holds(fact, present)),
    added: [...present].filter((fact) => !recorded.has(fact)).sort(),
  };
}

/** The message for facts that no longer hold. */
export function lostMessage(lost: readonly string[]): string {
  const advice =
    'Restore them, as deprecated aliases if necessary: see docs/reference/upgrading.md.';
  return `Programs may rely on these facts, which no longer hold. ${advice}\n${lost.join('\n')}`;
}

/**
 * Writes the present facts to a record.
 *
 * @throws Error if a recorded fact no longer holds; the record is then unchanged
 */
export function updateRecord(path: string, facts: readonly string[]): Difference {
  const difference = compare(readRecord(path), facts);
  if (difference.lost.length > 0) throw new Error(lostMessage(difference.lost));
  writeFileSync(path, `${[...new Set(facts)].sort().join('\n')}\n`);
  return difference;
}

function holds(fact: string, present: ReadonlySet<string>): boolean {
  if (present.has(fact) || present.has(fact.replace(/ or nothing$/, ''))) return true;
  if (present.has(fact.replace(/ takes ".*"$/, ' takes string'))) return true;
  const [, start, list = ''] = /^(.* requires \w+ \[)(.*)\]$/.exec(fact) ?? [];
  if (start === undefined) return false;
  const names = ['', ...list.split(' ')];
  return [...present]
    .filter((other) => other.startsWith(start))
    .some((other) =>
      other
        .slice(start.length, -1)
        .split(' ')
        .every((it) => names.includes(it)),
    );
}
