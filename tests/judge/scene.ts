/** One seed: a tree, its applications, and the steps of an operator, with the checks of a step. */
import assert from 'node:assert/strict';
import { Draws } from '../support/draws.ts';
import { type Applications, isOfTool, isQueue, setTwoValues, type Write } from './applications.ts';
import { type Edit, isWithin, Ledger, type Tree, znodeText } from './ledger.ts';
import { Readers } from './readers.ts';
import { Fault } from './rules.ts';
import { withGate } from './site/gate.ts';
import type { Site, User } from './site/site.ts';
import type { Answer, Call } from './site/tools.ts';

/** What the operator asks of a tool. */
export interface Order {
  readonly call: Call;
  /** The subtrees that the tool may change. */
  readonly changes: readonly string[];
  /** The subtrees in which the applications may write meanwhile. Default: the same. */
  readonly busy?: readonly string[];
  /** The readers that the command names for a path. Default: the user whose subtree it is in. */
  readonly namedReaders?: (path: string) => readonly User[];
  /** Keeps the applications and Ctrl-C away. */
  readonly isCalm?: boolean;
}

/** What has happened during an order. */
export interface Step {
  readonly answer: Answer;
  /** The edits of the tool, without its temporary znodes. */
  readonly edits: readonly Edit[];
  /** The tree before the step, and after each transaction that has edited it. */
  readonly states: readonly [Tree, ...Tree[]];
  /** The edits of the applications meanwhile. */
  readonly otherEdits: readonly Edit[];
  readonly isCancelled: boolean;
}

/** What happens while a tool runs. */
interface Weather {
  /** Of the applications. */
  readonly writesMax: number;
  /** Something happens before one in this many requests of the tool. */
  readonly pace: number;
  /** Default: a random one each time. */
  readonly write?: Write;
  /** Whether the operator cancels the tool after it has written something. */
  readonly cancels?: boolean;
}

const calm: Weather = { writesMax: 0, pace: 1 };

/** At a quick pace, the applications meet a tool while it reads; at a slow one, while it writes. */
const weathers: readonly (readonly [weight: number, weather: Weather])[] = [
  [4, calm],
  [1, { writesMax: 1, pace: 3 }],
  [1, { writesMax: 1, pace: 12 }],
  [2, { writesMax: 3, pace: 12 }],
  [1, { writesMax: 6, pace: 2, write: setTwoValues }],
  [2, { writesMax: 0, pace: 6, cancels: true }],
];

/** The state of a seed. */
export class Scene {
  readonly site: Site;
  readonly draws: Draws;
  /** The znode above all others of this seed. */
  readonly base: string;
  /** The subtrees that are reserved. One of them lies inside an open subtree. */
  readonly homes: ReadonlyMap<User, string>;
  readonly ledger: Ledger;
  readonly readers: Readers;
  readonly applications: Applications;
  /** The steps so far, for a report. */
  readonly lines: string[] = [];
  /** How often each case was reached. */
  readonly counts = new Map<string, number>();
  /** The changes that have offered an undo, and were not taken back. */
  readonly changes: Step[] = [];
  #names = 0;

  constructor(site: Site, seed: number, applications: Applications) {
    this.site = site;
    this.draws = new Draws(seed);
    // The length of a path decides what fits into a request, so all seeds have the same.
    this.base = `/s${String(seed).padStart(10, '0')}`;
    this.homes = new Map([
      ['billing', `${this.base}/bil`],
      ['orders', `${this.base}/shp/ord`],
    ]);
    this.ledger = new Ledger(site.server.replica, this.base);
    this.readers = new Readers(site.users);
    this.applications = applications;
  }

  get tree(): Tree {
    return this.ledger.tree;
  }

  async plant(): Promise<void> {
    const { applications, base } = this;
    await this.site.confine(applications.zk, this.homes);
    await applications.zk.create(base);
    for (const name of ['app', 'cfg', 'bil', 'shp', 'shp/ord'])
      await applications.plant(this.draws, `${base}/${name}`);
    await this.noteOthers(null);
    // If nobody could read anything, no value would ever gain a reader.
    assert.deepEqual(await this.readers.of(base), new Set(['guest', 'alice']));
    for (const [user, home] of this.homes)
      assert.deepEqual(await this.readers.of(home), new Set([user]));
  }

  /** Returns a new name. It is as long as those below `base`, so a full value fits there too. */
  newName(): string {
    return `t${String(++this.#names).padStart(2, '0')}`;
  }

  /** Returns the confined user whose subtree has a path. */
  ownersOf(path: string): User[] {
    return [...this.homes].filter(([, home]) => isWithin(path, home)).map(([user]) => user);
  }

  count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  /** Records what other clients have written. Returns their edits. */
  async noteOthers(text: string | null): Promise<Edit[]> {
    if (text !== null) this.lines.push(`    others ${text}`);
    const edits = this.ledger.update();
    await this.readers.admit(edits);
    return edits;
  }

  /** Lets the applications make one write in some subtrees. Returns its edits. */
  async letOthersWrite(
    roots: readonly string[],
    draws = this.draws,
    write?: Write,
  ): Promise<Edit[]> {
    return this.noteOthers(await this.applications.write(draws, this.tree, roots, write));
  }

  /** Runs a tool, perhaps beside the applications, and perhaps cancels it. */
  async perform(order: Order): Promise<Step> {
    const { call, changes, busy = changes, isCalm } = order;
    // The number of a tool's requests must not shift the draws of later steps.
    const draws = new Draws(this.draws.below(2 ** 30));
    const weather = isCalm ? calm : draws.weighted(weathers);
    const [edits, otherEdits]: [Edit[], Edit[]] = [[], []];
    const states: [Tree, ...Tree[]] = [this.tree];
    let [writesLeft, isCancelled] = [weather.writesMax, false];
    const noteTool = async (): Promise<boolean> => {
      const own = await this.#noteTool(order);
      edits.push(...own);
      if (own.length > 0) states.push(this.tree);
      return own.length > 0;
    };
    const beforeRequest = async (): Promise<void> => {
      // Most requests read or rehearse, so the moment after a transaction gets more weight.
      const odds = (await noteTool()) ? 2 : weather.pace;
      if (weather.cancels && !isCancelled && edits.length > 0 && draws.oneIn(odds)) {
        isCancelled = true;
        this.lines.push('    the operator cancels');
        await call.cancel(this.site);
      } else if (writesLeft > 0 && draws.oneIn(odds)) {
        writesLeft--;
        otherEdits.push(...(await this.letOthersWrite(busy, draws, weather.write)));
        states.push(this.tree);
      }
    };
    this.lines.push(call.text);
    const answer = await withGate(beforeRequest, () => call.run(this.site));
    await noteTool();
    const output = answer.output.trim().slice(0, 1500).replaceAll('\n', '\n      ');
    this.lines.push(`    => ${answer.status}: ${output}`);
    const left = answer.isSuccess ? this.tree.keys().find(isOfTool) : undefined;
    if (left !== undefined) throw new Fault('success', 'a tool has left its own znode', left);
    return { answer, edits, states, otherEdits, isCancelled };
  }

  /** Adds an item to one of the queues that a step has written, and takes the item out again. */
  async tryQueue({ edits }: Step): Promise<void> {
    const queues = [...this.tree].filter(
      ([path, znode]) => isQueue(znode) && edits.some((edit) => isWithin(edit.path, path)),
    );
    if (queues.length === 0) return;
    const item = await this.applications.enqueue(this.tree, this.draws.pick(queues)[0]);
    await this.applications.zk.delete(item);
    await this.noteOthers(`create and delete ${item}`);
  }

  /** Records and checks what a tool has written since its last request. */
  async #noteTool({ changes, namedReaders }: Order): Promise<Edit[]> {
    const before = this.tree;
    const edits = this.ledger.update().filter(({ path }) => !isOfTool(path));
    for (const [path, now] of this.tree) {
      const old = before.get(path);
      if (old?.czxid === now.czxid && (now.version < old.version || now.counter < old.counter))
        throw new Fault('numbers', 'a number has gone back', `${path} is ${znodeText(now)}`);
    }
    if (edits.length === 0) return edits;
    const paths = edits.map(
      ({ path, before, after }) => `${after ? (before ? '~' : '+') : '-'}${path}`,
    );
    this.lines.push(`    writes ${paths.join(' ')}`);
    const outside = edits.find(({ path }) => !changes.some((root) => isWithin(path, root)));
    if (outside) throw new Fault('success', 'a tool has changed another subtree', outside.path);
    await this.readers.check(edits, namedReaders ?? ((path) => this.ownersOf(path)));
    return edits;
  }
}
