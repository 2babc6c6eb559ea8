import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inspect } from 'node:util';
import { Worker } from 'node:worker_threads';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import type { PlantedFault } from './instrument.ts';
import { SharedProgress } from './shared-progress.ts';

/** A run of one target. */
export interface FuzzJob {
  readonly target: string;
  readonly inputs: number;
  /** Determines the mutations. */
  readonly seed: number;
  /** The first inputs. Default: the seeds of the target. */
  readonly startWith?: readonly Uint8Array[];
}

/** How far the inputs of a run have come. */
export interface Reach {
  /** Number of inputs that the parser has accepted. */
  readonly accepted: number;
  /** Number of branches that an input has taken. */
  readonly branches: number;
}

/** An input that breaks a rule. */
export interface Finding {
  /** The file with the input. */
  readonly path: string;
  /** The error, the input, and the command that repeats it. */
  readonly report: string;
}

/** Options of a fuzzer. */
export interface FuzzerOptions {
  /** Gets a folder for each target with findings. Default `.build/findings`. */
  readonly findingsDirectory?: string;
  readonly faults?: readonly PlantedFault[];
}

/** An input that takes longer hangs where no branch is counted, as in a regular expression. */
const hangMs = 60_000;
const heapMegabytesMax = 512;

/** A coverage-guided fuzzer. It runs one job at a time in a worker thread, which it watches. */
export class Fuzzer {
  readonly #options: FuzzerOptions;
  #worker: Worker | null = null;

  constructor(options: FuzzerOptions = {}) {
    this.#options = options;
  }

  /**
   * Runs a job until its first finding.
   *
   * @throws the error of a target that cannot be loaded
   */
  async run(job: FuzzJob): Promise<Reach | Finding> {
    this.#worker ??= new Worker(new URL('worker.ts', import.meta.url), {
      workerData: this.#options.faults ?? [],
      // Each thread would warn that `stripTypeScriptTypes` is experimental.
      execArgv: ['--disable-warning=ExperimentalWarning'],
      resourceLimits: { maxOldGenerationSizeMb: heapMegabytesMax },
      // A thread that is terminated does not remove its files.
      env: { ...process.env, TMPDIR: temporaryDirectory('fuzzer') },
    });
    const progress = new SharedProgress();
    const hang = new AbortController();
    let inputsSeen = -1;
    const watchdog = setInterval(() => {
      if (progress.inputs === inputsSeen) hang.abort(`The input takes more than ${hangMs} ms`);
      inputsSeen = progress.inputs;
    }, hangMs);
    try {
      this.#worker.postMessage([job, progress.memory]);
      const [reach] = (await once(this.#worker, 'message', { signal: hang.signal })) as [Reach];
      return reach;
    } catch (error) {
      await this.close();
      if (progress.inputs === 0) throw error;
      return this.#save(job, progress, hang.signal.reason ?? error);
    } finally {
      clearInterval(watchdog);
    }
  }

  /** Ends the thread. */
  async close(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = null;
  }

  #save({ target, seed }: FuzzJob, { input, inputs }: SharedProgress, error: unknown): Finding {
    const { findingsDirectory = join(repositoryRoot, '.build/findings') } = this.#options;
    const name = createHash('sha1').update(input).digest('hex').slice(0, 12);
    const path = join(findingsDirectory, target, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, input);
    const lines = [
      `${target}, seed ${seed}, input ${inputs}: ${inspect(error)}`,
      `The input in base64: ${input.toString('base64')}`,
      `To repeat it: npm run fuzz -- --replay ${path}`,
    ];
    return { path, report: lines.join('\n') };
  }
}
