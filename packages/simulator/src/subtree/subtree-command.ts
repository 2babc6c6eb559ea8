import { ArchiveError, planSubtree, planUndo } from '@meerkat/archive';
import {
  type ClientOptions,
  ConnectionTimeoutError,
  type SessionTicket,
  ZooKeeper,
  ZooKeeperError,
} from '@meerkat/client/browser';
import { asZxid, formatLong } from '@meerkat/protocol';
import {
  beginRun,
  clientLiveTree,
  type EditPlan,
  finishRun,
  isProgressPath,
  type Journal,
  type LiveTree,
  PlanError,
  type PlanRun,
} from '@meerkat/subtree';
import { clientPort } from '../members/ensemble-member.ts';
import { superCredentials } from '../model/model-reconfig.ts';
import type { RecipeProcess } from '../recipes/world/recipe-process.ts';
import type { Attempt, Job, Run } from './job.ts';
import type { MemoryFolder } from './memory-folder.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** The moments at which a fault can be aimed: around each change of the journal, and each part. */
export type Step = 'journal' | 'request' | 'reply';

/** Runs the production code of `undo subtree` and `undo` with `--apply`, in place of the CLI. */
export class SubtreeCommand {
  readonly run: Run;
  readonly #world: SubtreeWorld;
  readonly #process: RecipeProcess;
  readonly #life: number;
  readonly #job: Job;
  readonly #folder: MemoryFolder;
  readonly #journal: Journal | null;
  #zk: ZooKeeper | undefined;
  #onStep: (step: Step) => void = () => {};

  /** Adds a run to an attempt. A mode other than `begin` needs a journal in the folder. */
  constructor(world: SubtreeWorld, attempt: Attempt, folder: MemoryFolder, mode: Run['mode']) {
    this.#world = world;
    this.#process = world.operator;
    this.#life = world.operator.lives;
    this.#job = attempt.job;
    this.#folder = folder;
    this.#journal = folder.readJournal();
    this.run = { mode, session: null, parts: null, result: null, error: null };
    attempt.runs.push(this.run);
  }

  /** The host that it is connected to; empty if there is none. */
  get server(): string {
    const state = this.#zk?.state;
    return state?.status === 'connected' ? state.server.replace(/:\d+$/, '') : '';
  }

  /**
   * Runs the command to its end. Never settles if the process is killed.
   *
   * @throws an error that an operator should not see
   */
  async execute(onStep: (step: Step) => void): Promise<void> {
    this.#onStep = onStep;
    this.#folder.onStep = () => this.#step('journal');
    this.#log('starts');
    try {
      this.#zk = await this.#connect({});
      await this.#execute(this.#zk);
    } catch (error) {
      if (this.#isKilled) return new Promise(() => {});
      if (!isExpected(error)) throw error;
      this.run.error = error.message;
      this.#log(`fails: ${error.message.replaceAll('\n', ' ')}`);
    }
    await this.#zk?.close();
  }

  async #execute(zk: ZooKeeper): Promise<void> {
    const { run } = this;
    const [hi, lo] = [zk.sessionId >> 32n, zk.sessionId].map((id) => Number(BigInt.asIntN(32, id)));
    run.session = formatLong(hi as number, lo as number);
    const tree = this.#liveTree(zk);
    const planRun: PlanRun = {
      tree,
      options: { apply: true, rollBack: run.mode === 'rollBack', raise: this.#job.raise },
      folder: this.#folder,
      id: zk.sessionId,
      beginWriting: async () => zk.session as SessionTicket,
      connect: (session) => this.#connect({ session }),
      historyCommand: (path) => `meerkat history ${path}`,
      conflictLines: (conflicts) => conflicts.map(({ path, reason }) => `${path} ${reason}`),
      show: ({ edits, schedule }) => {
        run.parts = schedule.parts.length;
        this.#log(`plans ${edits.length} edits in ${run.parts} parts, in session ${run.session}`);
      },
    };
    const { plan, zxids } = await (this.#journal === null
      ? beginRun(planRun, await this.#plan(tree))
      : finishRun(planRun, this.#journal));
    const skipped = plan.conflicts.map(({ path }) => path);
    run.result = { zxids, skipped, endZxid: this.#world.history.lastZxid };
    this.#log(['ends', ...planRun.conflictLines(plan.conflicts)].join('; skipped: '));
  }

  #plan(tree: LiveTree): Promise<EditPlan> {
    const job = this.#job;
    const { source, path, goodZxid, badZxid } = job;
    return job.command === 'restore'
      ? planSubtree(source, tree, { ...job, zxid: goodZxid })
      : planUndo(source, tree, { path, firstZxid: asZxid(goodZxid + 1), lastZxid: badZxid });
  }

  /** The requests before the plan is shown are trials, which change nothing. */
  #liveTree(zk: ZooKeeper): LiveTree {
    const tree = clientLiveTree(zk, this.#job.maxBuffer);
    const write: LiveTree['write'] = async (writes) => {
      const isPart = this.run.parts !== null && !isProgressPath(writes[0]?.path ?? '');
      if (!isPart) return tree.write(writes);
      this.#step('request');
      this.#log(`sends ${writes.map(({ op, path }) => `${op} ${path}`).join(', ')}`);
      const outcome = await tree.write(writes);
      this.#step('reply');
      return outcome;
    };
    return { ...tree, write };
  }

  async #connect(options: ClientOptions): Promise<ZooKeeper> {
    const { servers, tickTimeMs } = this.#world;
    const zk = new ZooKeeper(
      servers.map(({ host }) => `${host}:${clientPort}`).join(),
      {
        ...options,
        auth: this.#job.isSuperuser ? [{ scheme: 'digest', auth: superCredentials }] : [],
        sessionTimeoutMs: 12 * tickTimeMs,
        retryDelayMs: 300,
        reconnectJitterMs: 200,
      },
      this.#process.zk.ports,
    );
    await zk.connected({ timeoutMs: 6 * tickTimeMs }).catch(async (error: unknown) => {
      await zk.close();
      throw error;
    });
    return zk;
  }

  #step(step: Step): void {
    if (!this.#isKilled) this.#onStep(step);
    if (this.#isKilled) throw new Error('The process is killed');
  }

  get #isKilled(): boolean {
    return !this.#process.isUp || this.#process.lives !== this.#life;
  }

  #log(text: string): void {
    this.#world.logEvent(`${this.#job.command} ${this.#job.path} (${this.run.mode}) ${text}`);
  }
}

function isExpected(error: unknown): error is Error {
  if (error instanceof ZooKeeperError) return sessionFailures.has(error.name);
  return (
    error instanceof ArchiveError ||
    error instanceof PlanError ||
    error instanceof ConnectionTimeoutError
  );
}

const sessionFailures: ReadonlySet<string> = new Set([
  'ConnectionLossError',
  'SessionExpiredError',
  'SessionMovedError',
]);
