/**
 * Tries every order of an operator's steps, breadth first, and skips the states that it has seen.
 */
import { changesDisk, offeredSteps } from './offered-steps.ts';
import { silentWait } from './oracle.ts';
import type { Row } from './rows.ts';
import { Run } from './run.ts';
import { formatScenario, parseSteps, type Setup, type Step, type StepKind } from './scenario.ts';
import { newSite, type SavedSite } from './site.ts';
import { stateKey } from './state-key.ts';

export interface Plan {
  readonly setup: Setup;
  /** The steps to each of the states in which the search begins. */
  readonly roots: readonly string[];
  readonly kinds: readonly StepKind[];
  /** The number of steps after a root. */
  readonly depth: number;
  /** How many of them may change a disk. */
  readonly disksMax: number;
  /** Up to this depth, the step to each new state is repeated with a crash at each disk write. */
  readonly crashDepth: number;
  /** See `KeyOptions`. */
  readonly isSymmetric: boolean;
}

export interface Finding {
  readonly fault: string;
  /** The text for `--replay`. */
  readonly scenario: string;
  readonly depth: number;
}

/** A state whose steps are still to be tried. */
interface Node {
  readonly path: readonly Step[];
  /** The last state of the path in which all members were down. */
  readonly saved: SavedSite;
  readonly diskCount: number;
  readonly steps: readonly Step[];
}

export class Search {
  /** The shortest scenario for each fault and each combination of unusual steps. */
  readonly findings: Map<string, Finding> = new Map();
  readonly rows: Set<Row> = new Set();
  /** The last depth that is complete. */
  depth = 0;
  runCount = 0;
  crashCount = 0;
  onFinding: (finding: Finding) => void = () => {};
  /** Asked before each run. */
  mustStop: () => boolean = () => false;
  readonly #plan: Plan;
  /** For each state, the fewest changes of disks that lead to it. */
  readonly #seen = new Map<string, number>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  get stateCount(): number {
    return this.#seen.size;
  }

  async run(): Promise<this> {
    const { setup, roots, depth, crashDepth } = this.#plan;
    let level: Node[] = [];
    for (const path of roots.map(parseSteps)) {
      const run = new Run(newSite(setup));
      if (await this.#take(run, [], path)) level.push(...this.#nodeIfNew(run, path, 0));
    }
    for (; this.depth < depth; this.depth++) {
      const next: Node[] = [];
      for (const node of level) {
        for (const step of node.steps) {
          if (this.mustStop()) return this;
          const run = await this.#resume(node);
          if (!(await this.#take(run, node.path, [step]))) continue;
          const diskCount = node.diskCount + Number(changesDisk(step));
          const found = this.#nodeIfNew(run, [...node.path, step], diskCount);
          next.push(...found);
          if (found.length === 0 || this.depth >= crashDepth) continue;
          await this.#crashAtEachWrite(node, step, run.diskWriteCount);
        }
      }
      level = next;
    }
    return this;
  }

  /** After the crash the member is started, then the others, and then all once more. */
  async #crashAtEachWrite(node: Node, step: Step, writeCount: number): Promise<void> {
    for (let crashAt = 1; crashAt <= writeCount && !this.mustStop(); crashAt++) {
      this.crashCount += 1;
      const run = await this.#resume(node);
      const crashing = { ...step, crashAt };
      if (!(await this.#take(run, node.path, [crashing]))) continue;
      const restart: Step[] =
        run.crashedId === null ? [] : [{ kind: 'start', ids: [run.crashedId] }];
      await this.#take(run, [...node.path, crashing], [...restart, ...afterCrash]);
    }
  }

  async #resume({ path, saved }: Node): Promise<Run> {
    this.runCount += 1;
    const run = new Run(saved);
    for (const step of path.slice(saved.stepCount)) await run.take(step);
    return run;
  }

  /** Takes steps after those of `before`. Returns whether the run can go on. */
  async #take(run: Run, before: readonly Step[], steps: readonly Step[]): Promise<boolean> {
    const path = [...before];
    for (const step of steps) {
      path.push(step);
      const { rows, faults } = await run.take(step);
      for (const row of rows) this.rows.add(row);
      for (const fault of faults) this.#report(fault, path);
      // After a loss as in ZooKeeper, the table promises nothing.
      if (rows.includes('otherProgram') || rows.includes('twoEnsembles')) return false;
      if (faults.some((fault) => fault !== silentWait)) return false;
    }
    return true;
  }

  #report(fault: string, steps: readonly Step[]): void {
    const kinds = steps.map(({ kind, crashAt }) => (crashAt === undefined ? kind : `${kind}!`));
    const unusual = [...new Set(kinds)].filter((kind) => !/^(start|kill|write)$/.test(kind));
    const name = `${fault}: ${unusual.sort().join()}`;
    if (this.findings.has(name)) return;
    const scenario = formatScenario({ setup: this.#plan.setup, steps });
    const finding = { fault, scenario, depth: this.depth + 1 };
    this.findings.set(name, finding);
    this.onFinding(finding);
  }

  #nodeIfNew({ site, saved }: Run, path: readonly Step[], diskCount: number): Node[] {
    const { kinds, disksMax, isSymmetric } = this.#plan;
    const mayChangeDisk = diskCount < disksMax;
    const hasCopies = mayChangeDisk && kinds.some((kind) => kind.startsWith('older'));
    const key = stateKey(site, { hasCopies, isSymmetric });
    if ((this.#seen.get(key) ?? Number.POSITIVE_INFINITY) <= diskCount) return [];
    this.#seen.set(key, diskCount);
    const steps = offeredSteps(site).filter(
      (step) => kinds.includes(step.kind) && (mayChangeDisk || !changesDisk(step)),
    );
    return [{ path, saved, diskCount, steps }];
  }
}

const afterCrash = parseSteps('start all, kill all, start all');
