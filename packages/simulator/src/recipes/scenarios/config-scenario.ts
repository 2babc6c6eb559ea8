import { BadVersionError } from '@meerkat/client/browser';
import {
  ConfigCenter,
  type ConfigSnapshot,
  type FallbackStore,
  type StandardSchema,
} from '@meerkat/client/recipes';
import type { Outstanding } from '../world/progress-checker.ts';
import { isInterruption, isRefusal, type RecipeProcess } from '../world/recipe-process.ts';
import type { TreeState } from '../world/tree-history.ts';
import { type Outcome, outcomeOf, TurnScenario } from './turn-scenario.ts';

const path = '/config/app';
const names = ['a', 'b'] as const;

type Name = (typeof names)[number];

/** The values are unique strings. */
const word: StandardSchema<string, string> = {
  '~standard': {
    version: 1,
    vendor: 'simulator',
    validate: (value) =>
      typeof value === 'string' ? { value } : { issues: [{ message: 'not a string' }] },
  },
};

const keys = { a: { schema: word, default: 'none' }, b: { schema: word, default: 'none' } };

type Config = ConfigCenter<typeof keys>;
type Snapshot = ConfigSnapshot<typeof keys>;

/** Processes share a configuration, change it, and sometimes start from their fallback. */
export class ConfigScenario extends TurnScenario {
  /** The stored values, for each state of the server. */
  readonly #states = this.host.truth.historyOf(path).each(storedIn);
  readonly #historyMax = 1 + this.host.random.below(4);
  readonly #configs = new Map<string, Config>();
  /** The saved fallbacks by process. They survive a crash. */
  readonly #fallbacks = new Map<string, Uint8Array>();
  readonly #outcomes = new Map<string, { readonly stored: readonly Name[]; outcome: Outcome }>();
  readonly #rolledBack = new Set<string>();
  /**
   * Values whose commit was immediately followed by another one when a new leader took over: no
   * member ever served them.
   */
  readonly #unserved = new Set<string>();

  override readonly followedPath: string = path;

  override outstanding(): Outstanding[] {
    const stored = storedIn(this.host.truth.below(path));
    const reports = [...this.#configs].map(([alias, { current }]) => {
      return [
        alias,
        matches(stored, current) ? 'the stored values' : JSON.stringify(current.versions),
      ] as const;
    });
    return this.outdated(new Map(reports), 'the stored values');
  }

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { zk, alias, random } = process;
    const config = await ConfigCenter.start(zk, path, {
      keys,
      fallback: this.#storeOf(process),
      fallbackAfterMs: 200,
      historyMax: this.#historyMax,
    });
    this.#configs.set(alias, config);
    process.inBackground(this.#follow(process, config));
    let number = 0;
    return async () => {
      this.checkRunning(config.failed);
      const choice = random.below(100);
      const value = `${alias}-${number++}`;
      if (choice < 40) await this.#set(config, value, names);
      else if (choice < 60) await this.#set(config, value, [names[random.below(2)] as Name]);
      else if (choice < 75) await this.#replace(config, value);
      else if (choice < 90) await this.#rollBack(process, config, names[random.below(2)] as Name);
      else if (!this.host.isCalm) await this.#storeInvalid(process);
      await this.serveBySession(process);
    };
  }

  #storeOf({ name }: RecipeProcess): FallbackStore {
    return {
      read: () => Promise.resolve(this.#fallbacks.get(name) ?? null),
      write: (bytes) => {
        this.#fallbacks.set(name, bytes);
        return Promise.resolve();
      },
    };
  }

  /** Stores a value under some keys unconditionally. */
  async #set(config: Config, value: string, stored: readonly Name[]): Promise<void> {
    const values = Object.fromEntries(stored.map((name) => [name, value]));
    await this.#recordOutcome(value, stored, async () => {
      this.#onVersions(value, await config.set(values));
      return true;
    });
  }

  /** Stores a value under both keys if the known versions are still current. */
  async #replace(config: Config, value: string): Promise<void> {
    const { versions, source } = config.current;
    if (source === 'file') return;
    await this.#recordOutcome(value, names, async () => {
      try {
        const stored = await config.set({ a: value, b: value }, { versions });
        this.#onVersions(value, stored);
        const areNext = names.every((name) => stored[name] === (versions[name] ?? -1) + 1);
        this.demand(areNext, 'a conditional write replaces the known version', () => value);
        return true;
      } catch (error) {
        if (error instanceof BadVersionError) return false;
        throw error;
      }
    });
  }

  async #recordOutcome(
    value: string,
    stored: readonly Name[],
    set: () => Promise<boolean>,
  ): Promise<void> {
    const noted = { stored, outcome: 'unknown' as Outcome };
    this.#outcomes.set(value, noted);
    noted.outcome = await outcomeOf(set);
    this.logEvent(`${value} in ${stored.join()} is ${noted.outcome}`);
    this.count(noted.outcome);
  }

  #onVersions(value: string, versions: { readonly [N in Name]?: number }): void {
    for (const name of names) {
      const version = versions[name];
      if (version === undefined) continue;
      const stored = this.#storedAs(name, version);
      if (stored === undefined) this.#unserved.add(value);
      this.demand(
        stored === undefined || stored === JSON.stringify(value),
        'a version has the stored value',
        () => {
          return `${name} ${version} is ${stored}, expected ${value}`;
        },
      );
    }
  }

  async #rollBack({ alias, random }: RecipeProcess, config: Config, name: Name): Promise<void> {
    try {
      const kept = await config.history(name);
      this.demand(
        kept.length <= this.#historyMax,
        'at most historyMax versions are kept',
        () => name,
      );
      for (const { version, stored } of kept) {
        const was = this.#storedAs(name, version);
        this.demand(
          was === undefined || was === JSON.stringify(stored),
          'a kept version was stored',
          () => {
            return `${name} ${version} was ${was}, not ${JSON.stringify(stored)}`;
          },
        );
      }
      const chosen = kept[random.below(Math.max(1, kept.length))];
      if (chosen === undefined || typeof chosen.stored !== 'string') return;
      this.#rolledBack.add(chosen.stored);
      const version = await config.rollBack(name, chosen.version);
      this.logEvent(`${alias} rolls ${name} back to ${chosen.version}, as ${version}`);
      this.#onVersions(chosen.stored, { [name]: version });
      this.count('rolled back');
    } catch (error) {
      const isDropped = error instanceof Error && error.name === 'BadArgumentsError';
      if (!isInterruption(error) && !isDropped) throw error;
    }
  }

  /** Stores an invalid value, as another tool might. */
  async #storeInvalid({ zk, random }: RecipeProcess): Promise<void> {
    try {
      await zk.setData(`${path}/${names[random.below(2)]}`, random.percent(50) ? 'not JSON' : '7');
      this.count('invalid values');
    } catch (error) {
      const isAbsent = error instanceof Error && error.name === 'NoNodeError';
      if (!isInterruption(error) && !isRefusal(error) && !isAbsent) throw error;
    }
  }

  /** Checks that readers see states that the server had, in order. */
  async #follow(process: RecipeProcess, config: Config): Promise<void> {
    let at = 0;
    for await (const snapshot of config.changes()) {
      this.count('snapshots');
      const { source, versions, values } = snapshot;
      const text = `${source} a ${versions.a} ${values.a}, b ${versions.b} ${values.b}`;
      this.logEvent(`${process.alias} sees ${text}`);
      // A reader that is forbidden says so, and keeps its last valid values.
      const isKept = source === 'file' || [...snapshot.problems.values()].some(isRefusal);
      const found = isKept ? this.#findFallback(snapshot) : this.#find(snapshot, at);
      this.demand(found !== -1, 'readers see states of the server, in order', () => {
        return `${process.alias}: ${text}`;
      });
      if (!isKept) at = found;
    }
  }

  /** The index of the state that a snapshot shows, from a given index on; -1 if there is none. */
  #find(snapshot: Snapshot, from: number): number {
    return this.#states().findIndex((state, index) => index >= from && matches(state, snapshot));
  }

  /** The last valid value that stands in for an invalid one may be older than the other values. */
  #findFallback({ values, versions }: Snapshot): number {
    const wereThere = names.every((name) => {
      if (versions[name] === null) return true;
      return this.#states().some((state) => {
        const { version, data } = state[name];
        return version === versions[name] && parseWord(data) === values[name];
      });
    });
    return wereThere ? 0 : -1;
  }

  /** The data that was stored as a version of a key. */
  #storedAs(name: Name, version: number): string | undefined {
    for (const state of this.#states()) {
      if (state[name].version === version) return state[name].data;
    }
    const isPassed = (this.#states().at(-1)?.[name].version ?? -1) > version;
    this.demand(isPassed, 'a reported version was stored', () => `${name} ${version}`);
    return undefined;
  }

  checkEnd(): void {
    const states = this.#states();
    for (const [value, { stored, outcome }] of this.#outcomes) {
      if (this.#unserved.has(value)) continue;
      const json = JSON.stringify(value);
      const times = stored.map((name) => {
        const stored = states.filter((state) => state[name].data === json);
        return new Set(stored.map((state) => state[name].version)).size;
      });
      const most = this.#rolledBack.has(value) ? Number.POSITIVE_INFINITY : 1;
      const isRight = times.every((count) => {
        if (outcome === 'undone') return count === 0;
        return count <= most && (outcome === 'unknown' || count > 0);
      });
      this.demand(isRight, 'values are stored once or not at all', () => {
        return `${value} is ${outcome}, and was stored ${times.join()} times`;
      });
    }
    const truth = storedIn(this.host.truth.below(path));
    for (const { alias } of this.host.clients) {
      const config = this.#configs.get(alias);
      const isRight = config?.isInStep === true && matches(truth, config.current);
      this.demand(
        isRight,
        'all processes have the final values',
        () => `${alias}: ${JSON.stringify(config?.values)}`,
      );
    }
  }
}

/** The stored data of each key. */
type Stored = { readonly [N in Name]: { readonly version: number | null; readonly data: string } };

function storedIn(state: TreeState): Stored {
  const storedAt = (name: Name): Stored[Name] => {
    const { version = null, data = '' } = state.get(`${path}/${name}`) ?? {};
    return { version, data };
  };
  return { a: storedAt('a'), b: storedAt('b') };
}

/** Whether a snapshot shows a state of the server, except for invalid values. */
function matches(stored: Stored, { values, versions, problems, source }: Snapshot): boolean {
  return names.every((name) => {
    const { version, data } = stored[name];
    if (problems.has(name)) return version !== null && parseWord(data) === undefined;
    if (versions[name] === null) return source === 'file' || version === null;
    return version === versions[name] && parseWord(data) === values[name];
  });
}

function parseWord(data: string): string | undefined {
  try {
    const value: unknown = JSON.parse(data);
    return typeof value === 'string' ? value : undefined;
  } catch {
    return undefined;
  }
}
