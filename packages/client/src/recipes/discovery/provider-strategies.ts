import type { Random } from '../../base/ports.ts';
import type { ServiceInstance } from './service-instance.ts';

/** Data for strategies besides the instances. */
export interface StrategyContext {
  readonly random: Random;
  /** The number of pending calls of this provider to an instance. */
  readonly loadOf: (instance: ServiceInstance) => number;
}

/**
 * Selects one of several available instances. A strategy may have state; do not share it between
 * providers.
 */
export interface ProviderStrategy {
  /** @param instances at least one, sorted by id. A changed list is a new array */
  pick(instances: readonly ServiceInstance[], context: StrategyContext): ServiceInstance;
}

/** Selects the instances in turn. The default, as in Curator. */
export function roundRobin(): ProviderStrategy {
  let next = 0;
  return byPosition((instances) => {
    next %= instances.length;
    return instances[next++] as ServiceInstance;
  });
}

/** Selects a random instance. */
export function randomInstance(): ProviderStrategy {
  return byPosition(
    (instances, { random }) => instances[random.below(instances.length)] as ServiceInstance,
  );
}

/** Whether a strategy may keep a list, and so needs a copy after each change. */
export function mayKeepLists(strategy: ProviderStrategy): boolean {
  return !picksByPosition.has(strategy);
}

function byPosition(pick: ProviderStrategy['pick']): ProviderStrategy {
  const strategy = { pick };
  picksByPosition.add(strategy);
  return strategy;
}

const picksByPosition = new WeakSet<ProviderStrategy>();

/** Selects a random instance in proportion to its weight. If all weights are 0, any instance. */
export function weightedRandom(): ProviderStrategy {
  const any = randomInstance();
  const sumsOf = oncePerList((instances) => {
    let sum = 0;
    return instances.map(({ weight }) => (sum += weight));
  });
  return {
    pick: (instances, context) => {
      const sums = sumsOf(instances);
      const drawn = (context.random.below(resolution) / resolution) * (sums.at(-1) ?? 0);
      let [low, high] = [0, sums.length];
      while (low < high) {
        const middle = (low + high) >>> 1;
        if ((sums[middle] as number) > drawn) high = middle;
        else low = middle + 1;
      }
      return instances[low] ?? any.pick(instances, context);
    },
  };
}

/** Selects the same instance as long as it is available; then a new one by `first`. */
export function sticky(first: ProviderStrategy = roundRobin()): ProviderStrategy {
  let id: string | null = null;
  const byId = oncePerList((instances) => new Map(instances.map((one) => [one.id, one])));
  return {
    pick: (instances, context) => {
      const previous = id === null ? undefined : byId(instances).get(id);
      const picked = previous ?? first.pick(instances, context);
      id = picked.id;
      return picked;
    },
  };
}

/**
 * Selects the instance with the fewest pending calls relative to its weight; a random one of those
 * with the same load and weight. Counts only calls by `ServiceProvider.use` of this process.
 */
export function leastLoaded(): ProviderStrategy {
  const groupsOf = oncePerList(groupByWeight);
  return {
    pick: (instances, { random, loadOf }) => {
      let best: ServiceInstance | undefined;
      let least = Number.POSITIVE_INFINITY;
      for (const group of groupsOf(instances)) {
        const start = random.below(group.length);
        for (let step = 0; step < group.length; step++) {
          const instance = group[(start + step) % group.length] as ServiceInstance;
          const calls = loadOf(instance);
          const load = (calls + 1) / instance.weight;
          if (best === undefined || load < least) [best, least] = [instance, load];
          // No later instance has more weight or fewer calls.
          if (calls === 0) return best;
        }
      }
      return best as ServiceInstance;
    },
  };
}

/** The instances of each weight, from the greatest weight down. */
function groupByWeight(instances: readonly ServiceInstance[]): ServiceInstance[][] {
  const groups: ServiceInstance[][] = [];
  for (const instance of [...instances].sort((a, b) => b.weight - a.weight)) {
    const last = groups.at(-1);
    if (last?.[0]?.weight === instance.weight) last.push(instance);
    else groups.push([instance]);
  }
  return groups;
}

/** Keeps the result for each list, so that a pick does not visit all instances. */
function oncePerList<T>(
  compute: (instances: readonly ServiceInstance[]) => T,
): (instances: readonly ServiceInstance[]) => T {
  const results = new WeakMap<readonly ServiceInstance[], T>();
  return (instances) => {
    if (!results.has(instances)) results.set(instances, compute(instances));
    return results.get(instances) as T;
  };
}

/** The number of steps of a random share. */
const resolution = 2 ** 32;
