import { ArchiveError } from '@meerkat/archive';
import {
  type ClientOptions,
  ConnectionTimeoutError,
  ZooKeeper,
  ZooKeeperError,
} from '@meerkat/client/browser';
import { formatLong } from '@meerkat/protocol';
import { clientLiveTree, isProgressPath, type LiveTree, PlanError } from '@meerkat/subtree';
import { clientPort } from '../members/ensemble-member.ts';
import { superCredentials } from '../model/model-reconfig.ts';
import type { CommandLine, Run } from './job.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/**
 * The moments at which a fault or a write can be aimed: around each change of the journal and each
 * part, and after each read of a series.
 */
export type Step = 'journal' | 'request' | 'reply' | 'read';

/** A command in the operator's process, with a session of its own. */
export abstract class Command {
  abstract readonly run: Pick<Run, 'session' | 'error'>;
  /** Whether a write of another client would only change the plan that the operator sees. */
  abstract readonly isPlanning: boolean;
  protected readonly world: SubtreeWorld;
  /** The requests before that are trials, which change nothing. */
  protected isWriting = false;
  readonly #line: CommandLine;
  readonly #name: string;
  readonly #life: number;
  #zk: ZooKeeper | undefined;
  #onStep: (step: Step) => void = () => {};

  constructor(world: SubtreeWorld, line: CommandLine, name: string) {
    this.world = world;
    this.#line = line;
    this.#name = name;
    this.#life = world.operator.lives;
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
    this.log('starts');
    try {
      const zk = await this.connect({});
      this.#zk = zk;
      const [hi, lo] = [zk.sessionId >> 32n, zk.sessionId].map((id) =>
        Number(BigInt.asIntN(32, id)),
      );
      this.run.session = formatLong(hi as number, lo as number);
      await this.work(this.#liveTree(zk), zk);
    } catch (error) {
      if (this.#isKilled) return new Promise(() => {});
      if (!isExpected(error)) throw error;
      this.run.error = error.message;
      this.log(`fails: ${error.message.replaceAll('\n', ' ')}`);
    }
    await this.#zk?.close();
  }

  protected abstract work(tree: LiveTree, zk: ZooKeeper): Promise<void>;

  protected async connect(options: ClientOptions): Promise<ZooKeeper> {
    const { servers, tickTimeMs, operator } = this.world;
    const zk = new ZooKeeper(
      servers.map(({ host }) => `${host}:${clientPort}`).join(),
      {
        ...options,
        auth: this.#line.isSuperuser ? [{ scheme: 'digest', auth: superCredentials }] : [],
        sessionTimeoutMs: 12 * tickTimeMs,
        retryDelayMs: 300,
        reconnectJitterMs: 200,
      },
      operator.zk.ports,
    );
    await zk.connected({ timeoutMs: 6 * tickTimeMs }).catch(async (error: unknown) => {
      await zk.close();
      throw error;
    });
    return zk;
  }

  protected step(step: Step): void {
    if (!this.#isKilled) this.#onStep(step);
    if (this.#isKilled) throw new Error('The process is killed');
  }

  protected log(text: string): void {
    this.world.logEvent(`${this.#name} ${text}`);
  }

  #liveTree(zk: ZooKeeper): LiveTree {
    const tree = clientLiveTree(zk, this.#line.maxBuffer);
    const write: LiveTree['write'] = async (writes) => {
      if (!this.isWriting || isProgressPath(writes[0]?.path ?? '')) return tree.write(writes);
      this.step('request');
      this.log(`sends ${writes.map(({ op, path }) => `${op} ${path}`).join(', ')}`);
      const outcome = await tree.write(writes);
      this.step('reply');
      return outcome;
    };
    return { ...tree, write };
  }

  get #isKilled(): boolean {
    const { isUp, lives } = this.world.operator;
    return !isUp || lives !== this.#life;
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
