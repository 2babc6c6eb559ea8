import { allowanceIds, allowanceTable } from '../allowances/allowance-table.ts';
import type { Figures, SeedOutcome, SeedReport } from './seed-job.ts';

/** Summarises a series of seeds. The lines do not depend on the number of threads. */
export function summarize(outcomes: readonly SeedOutcome[]): string[] {
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  return [
    `${outcomes.length} seeds, ${failed.length} failed; ${describeReport(totalOf(outcomes))}`,
    ...[...seedsByRule(failed)].map(
      ([rule, seeds]) => `${seeds.length} x ${rule}: ${seeds.join(' ')}`,
    ),
    ...describeAllowances(outcomes),
  ];
}

/** Returns a line for each allowance that a passed seed has used, with the first of these seeds. */
function describeAllowances(outcomes: readonly SeedOutcome[]): string[] {
  const passed = outcomes.filter(({ failure }) => failure === undefined);
  return allowanceIds.flatMap((id) => {
    const users = passed.filter(({ allowances }) => allowances?.[id] !== undefined);
    if (users.length === 0) return [];
    const count = users.reduce((sum, { allowances }) => sum + (allowances?.[id] ?? 0), 0);
    const title = allowanceTable[id].isKnownFault ? 'known fault' : 'allowance';
    const seeds = users.slice(0, seedsNamed).map(({ seed }) => seed);
    return `${title} ${id}: ${count} x in ${users.length} seeds, first ${seeds.join(' ')}`;
  });
}

const seedsNamed = 3;

export function describeReport({ counts, peaks = {}, faults = {} }: SeedReport): string {
  const list = (title: string, figures: [string, number][]): string[] => {
    const items = figures.map(([name, value]) => `${Math.round(value)} ${name}`);
    return items.length > 0 ? [title + items.join(', ')] : [];
  };
  const sortedFaults = Object.entries(faults).sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    ...list('', Object.entries(counts)),
    ...list('at most ', Object.entries(peaks)),
    ...list('faults: ', sortedFaults),
  ].join('; ');
}

/** Merges the reports of the seeds that have passed. */
export function totalOf(outcomes: readonly SeedOutcome[]): Required<SeedReport> {
  const merged = (part: keyof SeedReport, merge: (a: number, b: number) => number): Figures => {
    const total: Record<string, number> = {};
    const figures = outcomes.flatMap(({ report }) => Object.entries(report?.[part] ?? {}));
    for (const [name, value] of figures) total[name] = merge(total[name] ?? 0, value);
    return total;
  };
  const add = (a: number, b: number): number => a + b;
  return {
    counts: merged('counts', add),
    faults: merged('faults', add),
    peaks: merged('peaks', Math.max),
  };
}

/** Groups failed seeds by the violated rule, which is the message up to its first colon. */
function seedsByRule(failed: readonly SeedOutcome[]): Map<string, number[]> {
  const seeds = new Map<string, number[]>();
  for (const { seed, failure } of failed) {
    const rule = failure?.message.split(':', 1)[0] ?? '';
    seeds.set(rule, [...(seeds.get(rule) ?? []), seed]);
  }
  return seeds;
}
