import type { ZooKeeper } from '@meerkat/client';
import type { TestEnsemble } from '@meerkat/testing';

/* Declarations that examples use: a client and parts of a program. */

/** The declarations. Functions of the program have no implementation. */
export const surroundingsDeclarations = `
import type { WatchEvent, ZooKeeper, ZooKeeperError } from '@meerkat/client';
import type { TelemetryTracer } from '@meerkat/client/opentelemetry';
import type { StandardSchema } from '@meerkat/client/recipes';
import type { TestEnsemble } from '@meerkat/testing';
type Anything = (...values: unknown[]) => Promise<void>;
declare global {
  const zk: ZooKeeper;
  const ensemble: TestEnsemble;
  const signal: AbortSignal;
  const hostname: string;
  const host: string;
  const request: object;
  const a: string;
  const b: string;
  const from: string;
  const to: string;
  const pool: { readonly isOpen: boolean };
  const data: string;
  const version: number;
  const watcher: (event: WatchEvent) => void;
  const callback: () => void;
  const error: ZooKeeperError;
  const passphrase: string;
  const password: string;
  const tracer: TelemetryTracer;
  const userSchema: StandardSchema<User>;
  const poolSchema: StandardSchema<{ connectionsMax: number }>;
  interface User { readonly name: string; readonly logins: number }
  const z: {
    object(members: object): StandardSchema<object>;
    number(): StandardSchema<number>;
    string(): StandardSchema<string> & { default(value: string): StandardSchema<string> };
  };
  const clean: Anything;
  const cleanForAWhile: Anything;
  const compute: Anything;
  const load: Anything;
  const rebalance: Anything;
  const rebuild: Anything;
  const resize: Anything;
  const runReport: Anything;
  const schedule: Anything;
  const show: Anything;
  const update: Anything;
  const apply: (value: unknown) => void;
  const parse: (bytes: Uint8Array | null) => object;
}
`;

/** The values for examples that are run. */
export function surroundingsOf(
  ensemble: TestEnsemble,
  zk: ZooKeeper,
  signal: AbortSignal,
): Record<string, unknown> {
  const anything = (): Promise<void> => Promise.resolve();
  return {
    ...Object.fromEntries(actions.map((name) => [name, anything])),
    ensemble,
    zk,
    signal,
    // A job that ends at once would take thousands of turns.
    cleanForAWhile: () => new Promise((resolve) => signal.addEventListener('abort', resolve)),
    hostname: 'host-1',
    host: 'host-1',
    request: {},
    a: 'a',
    b: 'b',
    from: 'a',
    to: 'b',
    data: 'data',
    pool: { isOpen: true },
    parse: () => ({}),
    fetch: () => Promise.resolve(new Response('ok')),
    poolSchema: anySchema,
    z: {
      object: () => anySchema,
      number: () => anySchema,
      string: () => ({ ...anySchema, default: () => anySchema }),
    },
  };
}

/** Replaces undeclared names: it can be called, has every member, and resolves to undefined. */
export const anythingAtAll: unknown = new Proxy(() => {}, {
  get: (_target, name) => (typeof name === 'symbol' || name === 'then' ? undefined : anythingAtAll),
  apply: () => anythingAtAll,
});

/** A validator that accepts every value. */
const anySchema = {
  '~standard': { version: 1, vendor: 'examples', validate: (value: unknown) => ({ value }) },
};

/** Functions of the program. */
const actions = [
  'apply',
  'clean',
  'compute',
  'load',
  'rebalance',
  'rebuild',
  'resize',
  'runReport',
  'schedule',
  'show',
  'update',
];
