import { formatRules, type Rule, rulesPath, rulesRoot } from '@meerkat/engine';
import { pick, type SeededRandom, textOf } from '@meerkat/world';
import { superCredentials } from '../../model/model-reconfig.ts';
import { isRefusal, type RecipeProcess } from './recipe-process.ts';
import type { RecipeWorld } from './recipe-world.ts';

/** Makes the members refuse requests for some seconds: by rules, and for lack of memory. */
export class Refusals {
  readonly #world: RecipeWorld;
  readonly #random: SeededRandom;
  readonly #kinds: readonly Kind[];
  /** The refusal of the moment. The members learn of a rule when the operator has stored it. */
  #current: { readonly kind: Kind; readonly rules: readonly Rule[] } | null = null;

  constructor(world: RecipeWorld, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
    this.#kinds = [pick(random, kinds), pick(random, kinds)];
  }

  get areInForce(): boolean {
    return this.#current !== null || !this.#areRulesStored;
  }

  /** Begins refusals, one after the other, until the faults end. */
  start(): void {
    this.#world.addProcess((operator) => this.#storeRules(operator)).start();
    this.#beginLater();
  }

  /** Sets the memory of the members. One that has restarted needs another call. */
  applyToMemory(): void {
    const kind = this.#current?.kind;
    for (const { id, replica } of this.#world.members) {
      if (replica === null) continue;
      // A quota of 0 has no reserve, so locks are refused too.
      replica.state.quotas.data.set(kind === 'no room for data' ? 0 : Infinity, id);
      replica.state.memory.watchBytesMax = kind === 'no room for watches' ? 0 : Infinity;
    }
  }

  #beginLater(): void {
    const [world, random] = [this.#world, this.#random];
    world.after(random.below(4000), () => {
      if (world.isCalm) return;
      const kind = pick(random, this.#kinds);
      const hosts = world.clients.filter(() => random.percent(50)).map(({ host }) => host);
      const rules = hosts.flatMap((host) => drawRule(random, kind, `ip:${host}`) ?? []);
      this.#current = { kind, rules };
      world.logEvent(`refusals begin: ${kind} ${rules.map(({ client }) => client).join()}`);
      world.after(200 + random.below(3000), () => {
        this.#current = null;
        world.logEvent('refusals end');
        this.#beginLater();
      });
    });
  }

  get #table(): string {
    return textOf(formatRules(this.#current?.rules ?? []));
  }

  get #areRulesStored(): boolean {
    return this.#world.truth.get(rulesPath)?.data === this.#table;
  }

  async #storeRules(operator: RecipeProcess): Promise<void> {
    const { zk } = operator;
    await operator.untilAnswered(() => zk.addAuth('digest', superCredentials));
    for (;;) {
      await operator.sleep(100);
      if (this.#areRulesStored) continue;
      try {
        if (this.#world.truth.get(rulesPath) === null) {
          await operator.ensure(rulesRoot);
          await operator.ensure(rulesPath, this.#table);
        }
        await operator.untilAnswered(() => zk.setData(rulesPath, this.#table));
        this.#world.logEvent('the rules are stored');
      } catch (error) {
        if (!isRefusal(error)) throw error;
      }
    }
  }
}

const kinds = [
  'no room for data',
  'no room for watches',
  'limit',
  'block',
  'only reads',
  'no access',
] as const;

type Kind = (typeof kinds)[number];

function drawRule(random: SeededRandom, kind: Kind, client: string): Rule | null {
  if (kind === 'limit') return { kind, client, requestsPerSecond: 3 + random.below(20) };
  if (kind === 'block') return { kind, client };
  if (kind !== 'only reads' && kind !== 'no access') return null;
  return { kind: 'confine', client, write: ['/other'], read: kind === 'only reads' ? ['/'] : [] };
}
