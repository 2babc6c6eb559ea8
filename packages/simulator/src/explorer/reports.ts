/** Runs searches and replays, and prints their results. */
import { parsePlan } from './plans.ts';
import { type Row, rows } from './rows.ts';
import { Run } from './run.ts';
import { formatStep, parseScenario } from './scenario.ts';
import { Search } from './search.ts';
import { newSite } from './site.ts';

export interface ExploreOptions {
  readonly print: (line: string) => void;
  /** The processor time after which a search stops, s. Default: no limit. */
  readonly secondsMax?: number;
  /** Stops at the first fault with this text. */
  readonly untilFault?: string | undefined;
}

export interface Exploration {
  readonly faults: readonly string[];
  /** The rows of the table that no search has reached. */
  readonly missingRows: readonly string[];
}

export async function explore(
  plans: readonly string[],
  { print, secondsMax = Number.POSITIVE_INFINITY, untilFault }: ExploreOptions,
): Promise<Exploration> {
  const missing = new Set(Object.keys(rows) as Row[]);
  const faults: string[] = [];
  for (const plan of plans) {
    print(plan);
    const search = new Search(parsePlan(plan));
    const beganSeconds = processorSeconds();
    const seconds = (): number => processorSeconds() - beganSeconds;
    search.mustStop = () => seconds() > secondsMax || faults.some((each) => each === untilFault);
    search.onFinding = ({ fault, scenario, depth }) => {
      faults.push(fault);
      print(`  FAULT at depth ${depth}: ${fault}: --replay '${scenario}'`);
    };
    const { depth, runCount, crashCount, stateCount } = await search.run();
    const counts = `${runCount} runs (${crashCount} with a crash), ${stateCount} states`;
    print(`  depth ${depth} is complete: ${counts}, ${Math.round(seconds())} s of processor time`);
    for (const row of search.rows) missing.delete(row);
  }
  return { faults, missingRows: [...missing].map((row) => rows[row]) };
}

/** Prints each step of a scenario with the notices of the members. Returns the faults. */
export async function replay(text: string, print: (line: string) => void): Promise<string[]> {
  const { setup, steps } = parseScenario(text);
  const run = new Run(newSite(setup));
  run.onNotice = (line) => print(`    ${line}`);
  const faults: string[] = [];
  for (const step of steps) {
    print(formatStep(step));
    const result = await run.take(step);
    if (run.site.leader !== undefined) print(`  tree: ${run.site.truth.promised.join(' ')}`);
    for (const row of result.rows) print(`  row: ${rows[row]}`);
    for (const fault of result.faults) print(`  FAULT: ${fault}`);
    faults.push(...result.faults);
  }
  return faults;
}

function processorSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
