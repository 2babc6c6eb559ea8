import { ZooKeeper } from '@meerkat/client/browser';
import { errorText } from '@meerkat/protocol';
import { AsyncClientPorts, clientPort } from '@meerkat/simulator/browser';
import { SeededRandom } from '@meerkat/world';
import type { ProgramContext } from '../programs/program.ts';
import { hostOf } from '../recorder/recorder.ts';
import type { AddClient } from '../recording/actions.ts';
import { limits } from '../recording/limits.ts';
import { memberName } from '../recording/names.ts';
import type { OutputLine, Report } from '../recording/states.ts';
import type { Ensemble } from './ensemble.ts';

/** The process of a client, from its start until it is killed. */
export class ClientProcess implements ProgramContext {
  readonly name: string;
  readonly argument: string;
  readonly ports: AsyncClientPorts;
  zk: ZooKeeper;
  latestReport: Report | null = null;
  readonly #ensemble: Ensemble;
  readonly #options: ClientOptions;
  /** At most one of these lists has entries. Each line is an event of the recording. */
  readonly #lines: string[] = [];
  readonly #readers: ((line: string) => void)[] = [];
  #keepsOrder = false;
  #writeCount = 0;

  constructor(ensemble: Ensemble, options: ClientOptions) {
    this.name = options.node;
    this.argument = options.argument ?? '';
    this.#ensemble = ensemble;
    this.#options = options;
    const seeded = new SeededRandom(ensemble.drawSeed());
    // The client shuffles its servers. The largest draws leave them in their order.
    const random = {
      below: (bound: number) => (this.#keepsOrder ? bound - 1 : seeded.below(bound)),
    };
    this.ports = new AsyncClientPorts(this.name, ensemble, random, ({ host, port }) => ({
      host: hostOf(host),
      port,
    }));
    this.zk = this.#open();
  }

  /** Runs a task as soon as the process is not paused, and prints its failure. */
  run(task: () => Promise<void>): void {
    this.sleep(0).then(task).catch(this.#printError);
  }

  /** Passes a line to the program. */
  input(line: string): void {
    this.ports.process.after(0, () => {
      const reader = this.#readers.shift();
      if (reader === undefined) this.#lines.push(line);
      else reader(line);
    });
  }

  /** Writes increasing numbers to a znode, in `count` transactions. */
  async write(path: string, count: number): Promise<void> {
    const { zk } = this;
    const next = () => String(++this.#writeCount);
    const isNew = (await zk.exists(path)) === null;
    if (isNew) await zk.create(path, next());
    for (let left = isNew ? count - 1 : count; left > 0; left -= writeWindow) {
      await Promise.all(
        Array.from({ length: Math.min(left, writeWindow) }, () => zk.setData(path, next())),
      );
    }
  }

  reopen(member?: number): ZooKeeper {
    this.zk.close().catch(this.#printError);
    this.zk = this.#open(member);
    return this.zk;
  }

  async readLine(): Promise<string> {
    return this.#lines.shift() ?? new Promise((resolve) => this.#readers.push(resolve));
  }

  print(lines: string, stream: OutputLine['stream'] = 'output'): void {
    for (const text of lines.split('\n')) {
      const line = { stream, text: text.slice(0, limits.lineLengthMax) };
      this.#ensemble.recorder.add({ kind: 'output', client: this.name, line });
    }
  }

  report(report: Report | null): void {
    this.latestReport = report;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.ports.process.after(ms, resolve));
  }

  readResource(name: string): Report | undefined {
    return this.#options.resources.get(name);
  }

  writeResource(name: string, report: Report): void {
    this.#options.resources.set(name, report);
    this.#ensemble.recorder.add({ kind: 'resource', name, client: this.name, report });
  }

  readonly #printError = (error: unknown): void => this.print(errorText(error), 'error');

  #open(member = this.#options.member): ZooKeeper {
    const { isPinned, sessionTimeoutMs = 6000 } = this.#options;
    const others = isPinned ? [] : this.#ensemble.members.map(({ id }) => id);
    const servers = [...new Set([member, ...others])].map(
      (id) => `${memberName(id)}:${clientPort}`,
    );
    const options = {
      sessionTimeoutMs,
      retryDelayMs: 500,
      reconnectJitterMs: 200,
      onListenerError: this.#printError,
    };
    this.#keepsOrder = true;
    const zk = new ZooKeeper(servers.join(), options, this.ports);
    this.#keepsOrder = false;
    return zk;
  }
}

/** The settings of a client, which are the same for each of its processes. */
export interface ClientOptions extends AddClient {
  readonly member: number;
  /** Shared by all clients. */
  readonly resources: Map<string, Report>;
}

/** Writes that are sent together. */
const writeWindow = 500;
