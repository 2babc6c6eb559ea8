import {
  type ServiceInstance,
  ServiceProvider,
  ServiceRegistration,
} from '@meerkat/client/recipes';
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
  readonly #lists = this.#history.each((state) => instancesIn(state).sort().join());
  readonly #instances = this.#history.each(instancesIn);
  readonly #lives = new Map<string, Life>();
  /** The last list that each life has got from `changes`. */
  readonly #reports = new Map<string, string>();
  override readonly followedPath: string = path;

  override outstanding(): Outstanding[] {
    return this.outdated(this.#reports, this.#lists().at(-1));
  }

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { zk, alias, random } = process;
    const description = { name, address: process.host, port: 80, metadata: { alias } };
    const isFit = (): boolean => this.host.isCalm || random.percent(80);
    const registration = await ServiceRegistration.start(zk, basePath, description, {
      health: { check: isFit, intervalMs: 200 },
      nowMs: () => this.host.nowMs(),
    });
    const provider = await this.untilAccepted(process, () =>
      ServiceProvider.start(zk, basePath, name),
    );
    this.#lives.set(alias, { registration, provider });
    process.inBackground(this.untilAccepted(process, () => this.#follow(process, provider)));
    return async () => {
      this.checkRunning(registration.failed);
      if (random.percent(20)) await this.#update(registration, random.below(5));
      const picked = provider.pick();
      if (picked === null) return;
      this.#checkInstances([picked], `${alias} selects`);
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

  /** Checks that each reported list existed on the server. */
  async #follow(process: RecipeProcess, provider: ServiceProvider): Promise<void> {
    for await (const instances of provider.cache.changes()) {
      this.count('lists');
      const list = instances.map(describeInstance).sort().join();
      this.#reports.set(process.alias, list);
      this.demand(
        this.#lists().includes(list),
        'each reported list existed',
        () => `${process.alias}: ${list}`,
      );
    }
  }

  #checkInstances(instances: readonly ServiceInstance[], subject: string): void {
    const lists = this.#instances();
    const unexpected = instances
      .map(describeInstance)
      .filter((one) => !lists.some((list) => list.includes(one)));
    this.demand(unexpected.length === 0, 'a selected instance was registered', () => {
      return `${subject} ${unexpected.join()}`;
    });
  }

  checkEnd(): void {
    const lives = this.host.clients.map(({ alias }) => [alias, this.#lives.get(alias)] as const);
    const registered = lives.flatMap(([, life]) => life?.registration.instance ?? []);
    const expected = registered.map(describeInstance).sort().join();
    const truth = instancesIn(this.host.truth.below(path)).sort().join();
    this.demand(truth === expected, 'exactly the running instances are registered', () => {
      return `${truth}, expected ${expected}`;
    });
    for (const [alias, life] of lives) {
      const seen = (life?.provider.candidates ?? []).map(describeInstance).sort().join();
      this.demand(
        seen === truth,
        'all processes see the same state',
        () => `${alias} sees ${seen}, expected ${truth}`,
      );
    }
  }
}

function describeInstance({ id, weight, metadata }: ServiceInstance): string {
  return `${id} ${weight} ${String(metadata.alias)}`;
}

/** The instances in a tree. */
function instancesIn(state: TreeState): string[] {
  const znodes = [...state].filter(([at]) => at !== path);
  return znodes.map(([at, { data }]) => {
    const { payload } = JSON.parse(data) as { payload: { weight?: number; alias?: string } };
    return `${at.slice(path.length + 1)} ${payload.weight ?? 1} ${payload.alias}`;
  });
}
