import { readFileSync } from 'node:fs';

/** How a deliberate fault is noticed, according to docs/proof.md. */
export interface DocumentedFault {
  /** A seed that notices it; 0 if only a script notices it. */
  readonly seed: number;
  /** File name of the script, for example `sync.test.ts`; null if seeds notice the fault. */
  readonly script: string | null;
}

/** Reads the tables of deliberate faults in docs/proof.md, by name. */
export function documentedFaults(): Map<string, DocumentedFault> {
  const page = readFileSync(new URL('../../../../docs/proof.md', import.meta.url), 'utf8');
  const faults = new Map<string, DocumentedFault>();
  for (const [, name = '', count, script] of page.matchAll(
    /^\| `([a-z-]+)` \| .* \| (?:(\d+)|none.*scripts in `(.*)`) \|$/gm,
  )) {
    faults.set(name, { seed: Number(count ?? 0), script: script ?? null });
  }
  return faults;
}
