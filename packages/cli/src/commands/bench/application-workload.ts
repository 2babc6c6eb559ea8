import { CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { type Application, missing, type Request } from './applications.ts';
import type { BenchOptions } from './bench-options.ts';
import { type Names, type RequestSource, SequenceSource } from './request-source.ts';
import { type Operation, operationTemplate, type RequestTemplate } from './request-template.ts';
import type { Workload } from './workload.ts';

/** A request of a row, and the error that is its usual reply. */
interface Step {
  readonly template: RequestTemplate;
  readonly expectedCode: number;
}

/** An encoded row of an application. */
interface Script {
  readonly steps: readonly Step[];
  /** The paths of the new znodes, in the order of their creation. */
  readonly created: readonly string[];
  /** Number of times that the script has begun. */
  runs: number;
}

/** The state that the sources of all connections share. */
interface Plan {
  /** Each script as many times as its weight, so that drawing one is a single lookup. */
  readonly deck: readonly Script[];
  readonly subscription: RequestTemplate | undefined;
  readonly keys: number;
  readonly connections: number;
  readonly requestBytesMax: number;
  isStopped: boolean;
}

/** Draws the rows of an application by their weights, each for a random copy of its znodes. */
export class ApplicationWorkload implements Workload {
  readonly connections: number;
  readonly payloadBytes: number;
  readonly keys: number;
  readonly #prefix: string;
  readonly #znodes: Application['znodes'];
  readonly #plan: Plan;

  constructor(application: Application, { connections, keys }: BenchOptions, names: Names) {
    const { znodes, rows, subscription } = application;
    this.connections = connections;
    this.payloadBytes = Math.max(...Object.values(znodes));
    this.keys = keys;
    this.#prefix = names.createdPrefix;
    this.#znodes = znodes;
    const deck = rows.flatMap(([count, ...requests]) =>
      new Array<Script>(count).fill(this.#scriptOf(requests)),
    );
    const watch = subscription && this.#templateOf(subscription);
    const lengths = [...new Set(deck)].flatMap(({ steps }) =>
      steps.map(({ template }) => template.bytes.length),
    );
    const requestBytesMax = Math.max(watch?.bytes.length ?? 0, ...lengths);
    this.#plan = {
      deck,
      subscription: watch,
      keys,
      connections,
      requestBytesMax,
      isStopped: false,
    };
  }

  creations(): RequestSource[] {
    return Object.entries(this.#znodes).map(([path, bytes]) =>
      this.#sequence(OpCode.create, path, this.#copiesOf(path), bytes),
    );
  }

  sourceOf(index: number): RequestSource {
    return new ScriptSource(this.#plan, index);
  }

  stop(): void {
    this.#plan.isStopped = true;
  }

  /** Includes the znodes that scripts delete, because a loss or the end can interrupt a script. */
  deletions(): RequestSource[] {
    const initial = Object.keys(this.#znodes).map((path) => [path, this.#copiesOf(path)] as const);
    const later = [...new Set(this.#plan.deck)].flatMap(({ created, runs }) =>
      created.map((path) => [path, runs] as const),
    );
    return [...initial, ...later]
      .reverse()
      .map(([path, count]) => this.#sequence(OpCode.delete, path, count));
  }

  #copiesOf(path: string): number {
    return path.includes('#') ? this.keys : 1;
  }

  #sequence(type: OpCode, path: string, count: number, bytes = 0): RequestSource {
    const operation = { type, path, bytes, flags: CreateFlag.persistent, watch: false };
    return new SequenceSource(this.#templateOf(operation), count);
  }

  #templateOf(request: Request): RequestTemplate {
    return operationTemplate(request, this.#prefix, this.keys);
  }

  #scriptOf(requests: readonly Request[]): Script {
    const steps = requests.map((request) => ({
      template: this.#templateOf(request),
      expectedCode: 'type' in request ? this.#expectedCodeOf(request) : ErrorCode.ok,
    }));
    const paths = requests
      .flat()
      .filter(isCreate)
      .map(({ path }) => path);
    return { steps, created: paths.filter((path) => !(path in this.#znodes)), runs: 0 };
  }

  #expectedCodeOf(operation: Operation): number {
    if (operation.path === missing) return ErrorCode.noNode;
    return isCreate(operation) && operation.path in this.#znodes
      ? ErrorCode.nodeExists
      : ErrorCode.ok;
  }
}

/** The requests of one connection. The server keeps their order, so a script needs no replies. */
class ScriptSource implements RequestSource {
  readonly requestBytesMax: number;
  readonly hasTransactions = true;
  expectedCode = 0;
  readonly #plan: Plan;
  readonly #index: number;
  #keyToSubscribe: number;
  #steps: readonly Step[] = [];
  #nextStep = 0;
  #number = 0;

  constructor(plan: Plan, index: number) {
    this.requestBytesMax = plan.requestBytesMax;
    this.#plan = plan;
    this.#index = index;
    this.#keyToSubscribe = index;
  }

  get isExhausted(): boolean {
    return this.#plan.isStopped;
  }

  encode(target: Uint8Array, at: number, xid: number): number {
    const { isStopped, subscription, keys, connections, deck } = this.#plan;
    if (isStopped) return -1;
    if (subscription !== undefined && this.#keyToSubscribe < keys) {
      const key = this.#keyToSubscribe;
      this.#keyToSubscribe += connections;
      this.expectedCode = 0;
      return subscription.copyNumbered(target, at, xid, key);
    }
    if (this.#nextStep === this.#steps.length) {
      const script = deck[Math.floor(Math.random() * deck.length)] as Script;
      this.#steps = script.steps;
      this.#nextStep = 0;
      this.#number = script.created.length > 0 ? script.runs : Math.floor(Math.random() * keys);
      script.runs++;
    }
    const { template, expectedCode } = this.#steps[this.#nextStep++] as Step;
    this.expectedCode = expectedCode;
    return template.copyNumbered(target, at, xid, this.#number);
  }

  onLoss(): void {
    this.#keyToSubscribe = this.#index;
    this.#nextStep = this.#steps.length;
  }
}

function isCreate({ type }: Operation): boolean {
  return type === OpCode.create || type === OpCode.create2;
}
