import {
  decodeTransaction,
  folderSource,
  memoryFile,
  type Source,
  type Transaction,
} from '@meerkat/archive';
import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import { isProgressPath } from '@meerkat/subtree';
import { demand, type SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { drawRecipeSettings } from '../recipes/recipe-simulation.ts';
import type { Life, RecipeProcess } from '../recipes/world/recipe-process.ts';
import { RecipeWorld } from '../recipes/world/recipe-world.ts';
import { subtreeOf } from '../recipes/world/true-znode.ts';
import { AttemptTruth } from './attempt-truth.ts';
import type { Attempt, Job, SeriesRun } from './job.ts';
import { checkOutcome } from './outcome-checker.ts';
import { SeriesChecker } from './series-checker.ts';
import { aclText, Timeline } from './timeline.ts';
import { checkWrites } from './write-checker.ts';

/** An ensemble, a process that runs commands, and two processes of applications. */
export class SubtreeWorld extends RecipeWorld {
  readonly history: CommittedHistory = new CommittedHistory();
  readonly attempts: Attempt[] = [];
  readonly seriesRuns: SeriesRun[] = [];
  readonly operator: RecipeProcess = this.clients[0] as RecipeProcess;
  /** The members in `--server` of the next command. */
  servers: readonly EnsembleMember[] = this.members;

  constructor(random: SeededRandom, life: Life) {
    // The timeline learns of the deletion of ephemerals only from the list in a closeSession.
    const settings = { ...drawRecipeSettings(random), clients: 3, closeSessionTxnEnabled: true };
    // A page has up to six names.
    const limits = { ...settings.limits, childPageBytes: 1 + random.below(30) };
    super({ ...settings, limits }, random, life);
    this.onApplied = (bytes) => this.history.onApplied(bytes);
    this.onStep = () => this.history.observe(this.members);
  }

  /** Starts all members and processes. */
  async start(): Promise<void> {
    for (const member of this.members) this.startLater(member, 300);
    await this.untilAllServe();
    for (const client of this.clients) this.after(0, () => client.start());
  }

  /** Advances the clock until all members serve. */
  async untilAllServe(): Promise<void> {
    const isSo = () => this.members.every(({ isServing }) => isServing);
    await this.runUntil(isSo, 100 * this.tickTimeMs, 'all members serve', () => 'one does not');
  }

  /** Returns a copy of the leader's files, once its log has all committed transactions. */
  async leaderFiles(): Promise<Source> {
    await this.operator.sleep(50);
    return copiedSource(this.members.find(({ role }) => role === 'leading') as EnsembleMember);
  }

  /** Records the start of a new plan. */
  beginAttempt(job: Job): Attempt {
    const attempt = { job, startZxid: this.history.lastZxid, runs: [] };
    this.attempts.push(attempt);
    return attempt;
  }

  /** Compares all attempts with the committed transactions. @throws Violation */
  check(): void {
    const timeline = new Timeline(this.history.transactions());
    this.#checkTimeline(timeline);
    for (const attempt of this.attempts) {
      const truth = new AttemptTruth(attempt, timeline);
      checkWrites(truth);
      checkOutcome(truth);
    }
    for (const run of this.seriesRuns) new SeriesChecker(run, timeline).check();
    const left = timeline.paths.find((path) => isProgressPath(path) && timeline.at(path, Infinity));
    demand(left === undefined, 'no progress znode stays', () => `${left} does`);
  }

  /** The other checks are worthless unless the timeline ends in the trees of the members. */
  #checkTimeline(timeline: Timeline): void {
    for (const { id, replica, lastProcessedZxid: zxid } of this.members) {
      if (replica === null) continue;
      const { tree } = replica.state;
      const znodes = subtreeOf(tree, '/');
      for (const path of new Set([...znodes.keys(), ...timeline.paths])) {
        if (path === '/' || path.startsWith('/zookeeper')) continue;
        const [znode, state] = [znodes.get(path), timeline.at(path, zxid)];
        const node = tree.znodes.findString(path);
        const found = znode && [
          znode.data,
          aclText(tree.acls.get(tree.znodes.aclId(node)) ?? []),
          znode.version,
          tree.znodes.createCounter(node),
        ];
        const expected = state && [
          state.data,
          state.acl,
          state.version,
          timeline.counter(path, zxid),
        ];
        demand(found?.join() === expected?.join(), 'trees agree with the timeline', () => {
          return `${id} at ${formatZxid(zxid)}: ${path} is ${found?.join()}, not ${expected?.join()}`;
        });
      }
    }
  }
}

/** The transactions that members have served. Of each epoch, these are the first ones. */
class CommittedHistory {
  /** The newest committed zxid. */
  lastZxid = 0;
  readonly #applied = new Map<number, Transaction>();
  /** The last committed zxid of each epoch. */
  readonly #ends = new Map<number, number>();

  /** A member has applied a transaction, which may not be committed. */
  onApplied(bytes: Uint8Array): void {
    const transaction = decodeTransaction(new Uint8Array(bytes), 0, bytes.length);
    this.#applied.set(transaction.zxid, transaction);
  }

  /** Call this after each event. */
  observe(members: readonly EnsembleMember[]): void {
    for (const { isServing, historyZxid } of members) {
      if (!isServing || historyZxid <= this.lastZxid) continue;
      this.lastZxid = historyZxid;
      this.#ends.set(epochOf(asZxid(historyZxid)), historyZxid);
    }
  }

  /** Returns the committed transactions in order. */
  transactions(): Transaction[] {
    return [...this.#applied.values()]
      .filter(({ zxid }) => zxid <= (this.#ends.get(epochOf(zxid)) ?? 0))
      .sort((a, b) => a.zxid - b.zxid);
  }
}

/** Returns a copy of the present files of a member, like a backup that has stopped. */
function copiedSource(member: EnsembleMember): Source {
  const { disk, snapshotDirectory: snapshots, logDirectory: logs } = member;
  const names = new Map([snapshots, logs].map((folder) => [folder, disk.list(folder)]));
  const files = new Map<string, Uint8Array>();
  for (const [folder, list] of names) {
    for (const name of list)
      files.set(`${folder}/${name}`, new Uint8Array(disk.contentOf(`${folder}/${name}`)));
  }
  const file = (path: string) => memoryFile(files.get(path) as Uint8Array);
  return folderSource(
    {
      list: (folder) => names.get(folder) ?? [],
      modifiedMs: () => 0,
      sizeBytes: (path) => file(path).sizeBytes(path),
      readRange: (path, position, length) => file(path).readRange(path, position, length),
      openForReading: (path, compression) => file(path).openForReading(path, compression),
    },
    { snapshots, logs },
  );
}
