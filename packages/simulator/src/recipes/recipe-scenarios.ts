import { BarrierScenario, DoubleBarrierScenario } from './scenarios/barrier-scenarios.ts';
import { CacheScenario } from './scenarios/cache-scenario.ts';
import { ConfigScenario } from './scenarios/config-scenario.ts';
import { DiscoveryScenario } from './scenarios/discovery-scenario.ts';
import { LatchScenario, SelectorScenario } from './scenarios/election-scenarios.ts';
import {
  IdSequenceScenario,
  SnowflakeScenario,
  WorkerIdScenario,
} from './scenarios/id-scenarios.ts';
import {
  MultiLockScenario,
  MutexScenario,
  ReadWriteLockScenario,
  SemaphoreScenario,
} from './scenarios/lock-scenarios.ts';
import { GroupScenario, PersistentNodeScenario } from './scenarios/membership-scenarios.ts';
import {
  DelayQueueScenario,
  PriorityQueueScenario,
  SimpleQueueScenario,
  WorkQueueScenario,
} from './scenarios/queue-scenarios.ts';
import { TransactionScenario } from './scenarios/transaction-scenario.ts';
import {
  AtomicValueScenario,
  CounterScenario,
  SharedValueScenario,
} from './scenarios/value-scenarios.ts';
import type { ScenarioFactory } from './world/recipe-scenario.ts';

/** All scenarios by name. Consecutive seeds run them in turn. */
export const recipeScenarios: Readonly<Record<string, ScenarioFactory>> = {
  mutex: (host) => new MutexScenario(host),
  cache: (host) => new CacheScenario(host),
  latch: (host) => new LatchScenario(host),
  'work-queue': (host) => new WorkQueueScenario(host),
  'read-write-lock': (host) => new ReadWriteLockScenario(host),
  semaphore: (host) => new SemaphoreScenario(host),
  selector: (host) => new SelectorScenario(host),
  'simple-queue': (host) => new SimpleQueueScenario(host),
  'priority-queue': (host) => new PriorityQueueScenario(host),
  counter: (host) => new CounterScenario(host),
  'atomic-value': (host) => new AtomicValueScenario(host),
  'shared-value': (host) => new SharedValueScenario(host),
  'id-sequence': (host) => new IdSequenceScenario(host),
  snowflake: (host) => new SnowflakeScenario(host),
  'worker-id': (host) => new WorkerIdScenario(host),
  transaction: (host) => new TransactionScenario(host),
  'multi-lock': (host) => new MultiLockScenario(host),
  'delay-queue': (host) => new DelayQueueScenario(host),
  barrier: (host) => new BarrierScenario(host),
  'double-barrier': (host) => new DoubleBarrierScenario(host),
  group: (host) => new GroupScenario(host),
  'persistent-node': (host) => new PersistentNodeScenario(host),
  discovery: (host) => new DiscoveryScenario(host),
  config: (host) => new ConfigScenario(host),
};

/** The scenario of a seed. */
export function scenarioOf(seed: number): string {
  const names = Object.keys(recipeScenarios);
  return names[seed % names.length] as string;
}

/** The scenario with a name. @throws Error if there is none */
export function factoryOf(name: string): ScenarioFactory {
  const maker = recipeScenarios[name];
  if (maker !== undefined) return maker;
  const known = Object.keys(recipeScenarios).join(', ');
  throw new Error(`Cannot simulate a recipe: --recipe is ${name}, expected one of ${known}`);
}
