/**
 * The mixes of applications. Each was counted by a proxy between the application and three members,
 * during one whole run of its test in tests/soak/applications, with its start and its failures. The
 * number of a row is the count in that run. Requests of one kind and similar size are merged, with
 * the median size; rare kinds, pings and the requests of sessions are left out.
 *
 * Replies are not decoded. So setData accepts any version, and the client numbers the znodes that
 * the application creates as sequential ones.
 */
import { CreateFlag, OpCode } from '@meerkat/protocol';
import type { WorkloadName } from './bench-options.ts';
import type { Operation } from './request-template.ts';

/** One operation, or a multi. */
export type Request = Operation | readonly Operation[];

/** A weight, and requests that one connection sends in a row, with the same numbers in paths. */
export type Row = readonly [count: number, ...requests: Request[]];

/** The traffic of an application. `Operation` describes the paths. */
export interface Application {
  /** The sizes of the znodes that exist before the load, by path; parents first. */
  readonly znodes: Readonly<Record<string, number>>;
  /** Sets a persistent watch. For each key, one connection sends it when its session begins. */
  readonly subscription?: Operation;
  readonly rows: readonly Row[];
}

/** The path of a znode that the application looks for in vain. */
export const missing = 'missing#';

const ofType =
  (type: OpCode, flags: number = CreateFlag.persistent) =>
  (path: string, bytes = 0): Operation => ({ type, path, bytes, flags, watch: false });
const watching = (operation: Operation): Operation => ({ ...operation, watch: true });

const get = ofType(OpCode.getData);
const exists = ofType(OpCode.exists);
const list = ofType(OpCode.getChildren);
const list2 = ofType(OpCode.getChildren2);
const set = ofType(OpCode.setData);
const check = ofType(OpCode.check);
const create = ofType(OpCode.create);
const create2 = ofType(OpCode.create2);
const ephemeral = ofType(OpCode.create, CreateFlag.ephemeral);
const ephemeral2 = ofType(OpCode.create2, CreateFlag.ephemeral);
const remove = ofType(OpCode.delete);

/** The paths of `count` children with names of a length. */
function childrenOf(parent: string, count: number, nameLength: number): Record<string, number> {
  const paths = Array.from(
    { length: count },
    (_, i) => `${parent}/${`${i}`.padEnd(nameLength, 'n')}`,
  );
  return Object.fromEntries(paths.map((path) => [path, 0]));
}

/** The controller guards each of its writes with its epoch. */
const guarded = (change: Operation): Request => [check('epoch'), change];

/**
 * Kafka 3.9.2 in kafka.test.ts, 14,499 requests: three brokers create a topic of 1,000 partitions,
 * and move their leaders. They had up to 10 requests in flight on a connection, 4 in the median.
 */
const kafka: Application = {
  znodes: {
    epoch: 1,
    controller: 80,
    config: 25,
    assignment: 13_998,
    'state#': 76,
    'topics#': 0,
    ...childrenOf('topics#', 3, 42),
  },
  rows: [
    [5053, get('state#')],
    [4053, guarded(set('state#', 74))],
    [3002, get('config')],
    [1000, guarded(create('partition%')), guarded(create('partition%/state', 76))],
    [46, create('config')],
    [32, list2('topics#')],
    [21, watching(list2('topics#'))],
    [21, watching(get('controller'))],
    [20, get(missing)],
    [15, watching(exists('controller'))],
    [15, watching(exists(missing))],
    [5, create('topics#/small%', 144)],
    [1, create('topics#/large%', 13_998)],
    [2, watching(get('assignment'))],
    [1, get('assignment')],
  ],
};

/** Entries of the overseer's queue, which it deletes in one multi. */
function queued(...names: string[]): Request[] {
  const paths = names.map((name) => `queue#/q${name}-%`);
  return [...paths.map((path) => create(path, 291)), paths.map((path) => remove(path))];
}

/**
 * Solr 9.10.1 in solr.test.ts, 1,282 requests: two nodes create a collection and aliases, replace
 * their overseer, and recover replicas.
 */
const solr: Application = {
  znodes: {
    'state#': 1515,
    'aliases#': 248,
    'leader#': 64,
    'terms#': 37,
    'counter#': 4,
    'shard#': 0,
    'queue#': 0,
    ...childrenOf('queue#', 1, 13),
    'nodes#': 0,
    ...childrenOf('nodes#', 1, 20),
    'election#': 0,
    ...childrenOf('election#', 1, 42),
  },
  rows: [
    [436, exists('state#')],
    [75, exists(missing)],
    [40, watching(exists('terms#'))],
    [11, watching(exists(missing))],
    [126, get('leader#')],
    [53, get('aliases#')],
    [32, get('counter#')],
    [31, get('state#')],
    [21, get(missing)],
    [26, watching(get('state#'))],
    [17, watching(get('aliases#'))],
    [8, watching(get(missing))],
    [63, watching(list('queue#'))],
    [22, watching(list('nodes#'))],
    [36, list('election#')],
    [12, ofType(OpCode.sync)('aliases#')],
    [17, set('state#', 1515)],
    [14, set('terms#', 37)],
    [8, set('counter#', 4)],
    [6, set('aliases#', 248)],
    [52, create('shard#')],
    [40, create('parent%')],
    [9, ephemeral('candidate%')],
    [4, [check('leader#'), ephemeral('shard#/leader%', 152), set('shard#')]],
    [3, ['a', 'b', 'c', 'd'].map((role) => ephemeral(`role-${role}%`))],
    [12, ...queued('a')],
    [6, ...queued('b', 'c')],
    [1, ...queued('d', 'e', 'f', 'g')],
    // A command to the overseer, and its response.
    [
      7,
      ephemeral('queue#/qnr-%'),
      watching(exists('queue#/qnr-%')),
      create('queue#/qn-%', 126),
      set('queue#/qnr-%', 2),
      remove('queue#/qn-%'),
      remove('queue#/qnr-%'),
    ],
  ],
};

/** The name of a provider is its URL, 393 characters. */
const provider = `providers#/${'u'.repeat(383)}%`;

/**
 * Dubbo 3.3.7 in dubbo.test.ts, 488 requests: four providers come and go, and a consumer follows
 * them and the test's 4 changes of a routing rule. Here every registration ends with a delete;
 * there, 4 of the 11 ended with their session.
 */
const dubbo: Application = {
  znodes: {
    'empty#': 0,
    'mapping#': 8,
    'rule#': 71,
    'ensemble#': 138,
    'instance#': 508,
    'metadata#': 905,
    'services#': 0,
    ...childrenOf('services#', 2, 16),
    'providers#': 9,
    ...childrenOf('providers#', 2, 393),
  },
  subscription: ofType(OpCode.addWatch)('services#'),
  rows: [
    [126, exists(missing)],
    [102, exists('empty#')],
    [60, watching(exists(missing))],
    [10, watching(exists('rule#'))],
    [36, get('instance#')],
    [11, get('mapping#')],
    [29, watching(get('ensemble#'))],
    [7, watching(get('rule#'))],
    [3, watching(get('mapping#'))],
    [15, list2('services#')],
    [7, list2('instance#')],
    [10, watching(list2('empty#'))],
    [8, watching(list2('providers#'))],
    [7, ephemeral2('services#/host-1%', 508), remove('services#/host-1%')],
    [4, ephemeral2(provider, 9), remove(provider)],
    [3, ephemeral2('instance#', 508)],
    [12, create2('parent%', 9)],
    [6, create2('revision%', 532)],
    [4, set('metadata#', 905)],
    [4, set('rule#', 71)],
  ],
};

/** The applications by the names of their mixes. */
export const applications: Readonly<Record<Exclude<WorkloadName, 'watchers'>, Application>> = {
  kafka,
  solr,
  dubbo,
};
