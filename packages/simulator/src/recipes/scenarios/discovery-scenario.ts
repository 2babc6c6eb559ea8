import {
  type ServiceInstance,
  ServiceProvider,
  ServiceRegistration,
} from '@meerkat/client/recipes';
import { describeList, type List, ListChecker } from '../world/list-checker.ts';
import type { Outstanding } from '../world/progress-checker.ts';
import { isInterruption, type RecipeProcess } from '../world/recipe-process.ts';
import type { TreeState } from '../world/tree-history.ts';
import { TurnScenario } from './turn-scenario.ts';

const basePath = '/services';
const name = 'web';
const path = `${basePath}/${name}`;

/** The recipes of one life of a process. */
interface Life {
  readonly registration: ServiceRegistration;
  readonly provider: ServiceProvider;
}

/** Processes register instances of a service and select from all of them. */
export class DiscoveryScenario extends TurnScenario {
  readonly #history = this.host.truth.historyOf(path);
  /** The instances in each state of the server. */
  readonly #lists = this.#history.each(instancesIn);
  readonly #lives = new Map<string, Life>();
  /** The last list that each life has got from `changes`. */
  readonly #reports = new Map<string, string>();
  override readonly followedPath: string = path;

  override outstanding(): Outstanding[] {
    return this.outdated(this.#reports, describeList(this.#lists().at(-1)));
  }

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { zk, alias, random } = process;
    const description = { name, address: process.host, port: 80, metadata: { alias } };
    const isFit = (): boolean => this.host.isCalm || random.percent(80);
    const registration = await ServiceRegistration.start(zk, basePath, description, {
      health: { check: isFit, intervalMs: 200 },
      nowMs: () => this.host.nowMs(),
    });
    const first = this.#history.indexAt(Number(zk.lastZxid));
    const provider = await this.untilAccepted(process, () =>
      ServiceProvider.start(zk, basePath, name),
    );
    this.#lives.set(alias, { registration, provider });
    process.inBackground(this.#follow(process, provider, first));
    return async () => {
      this.checkRunning(registration.failed);
      if (random.percent(20)) await this.#update(registration, random.below(5));
      const picked = provider.pick();
      if (picked === null) return;
      const was = this.#lists().some((list) => list.get(picked.id) === describeInstance(picked));
      this.demand(was, 'a selected instance was registered', () => `${alias} selects ${picked.id}`);
      this.count('selections');
      await this.serveBySession(process);
    };
  }

  async #update(registration: ServiceRegistration, weight: number): Promise<void> {
    try {
      await registration.update({ weight });
    } catch (error) {
      if (!isInterruption(error)) throw error;
    }
  }

  async #follow(process: RecipeProcess, provider: ServiceProvider, first: number): Promise<void> {
    const checker = new ListChecker(this, this.#lists, first);
    for await (const instances of provider.cache.changes()) {
      this.count('lists');
      const list = listOf(instances);
      this.#reports.set(process.alias, describeList(list));
      checker.onList(process.alias, list);
    }
  }

  checkEnd(): void {
    const lives = this.host.clients.map(({ alias }) => [alias, this.#lives.get(alias)] as const);
    const registered = lives.flatMap(([, life]) => life?.registration.instance ?? []);
    const expected = describeList(listOf(registered));
    const truth = describeList(instancesIn(this.host.truth.below(path)));
    this.demand(truth === expected, 'exactly the running instances are registered', () => {
      return `${truth}, expected ${expected}`;
    });
    for (const [alias, life] of lives) {
      const seen = describeList(listOf(life?.provider.candidates ?? []));
      this.demand(
        seen === truth,
        'all processes see the same state',
        () => `${alias} sees ${seen}, expected ${truth}`,
      );
    }
  }
}

function listOf(instances: readonly ServiceInstance[]): List {
  return new Map(instances.map((one) => [one.id, describeInstance(one)]));
}

function describeInstance({ weight, metadata }: ServiceInstance): string {
  return `${weight} ${String(metadata.alias)}`;
}

/** The instances in a tree. */
function instancesIn(state: TreeState): List {
  const znodes = [...state].filter(([at]) => at !== path);
  return new Map(
    znodes.map(([at, { data }]) => {
      const { payload } = JSON.parse(data) as { payload: { weight?: number; alias?: string } };
      return [at.slice(path.length + 1), `${payload.weight ?? 1} ${payload.alias}`];
    }),
  );
}
