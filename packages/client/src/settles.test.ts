import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as client from './index.ts';
import * as recipes from './recipes/index.ts';
import { MemoryServer, serverAndClient } from './testing/memory-server.ts';
import {
  type CallContext,
  classes,
  functions,
  results,
  type Surface,
  takeAll,
  withoutSession,
} from './testing/surfaces.ts';

/* Every promise and every iteration of the library settles at the end of the session. */

const exported: Readonly<Record<string, unknown>> = { ...client, ...recipes };

type Method = (...parameters: readonly unknown[]) => unknown;

/** One call of the library. */
interface Call {
  readonly name: string;
  readonly make: ((context: CallContext) => unknown) | null;
  readonly run: (target: unknown, context: CallContext) => unknown;
}

const allCalls: readonly Call[] = [
  ...Object.entries(classes).flatMap(([name, surface]) => callsOf(name, surface)),
  ...Object.entries(results).flatMap(([name, surface]) => callsOf(`${name}()`, surface)),
  ...Object.entries(functions).map(([name, parameters]) => ({
    name,
    make: null,
    run: (_: unknown, context: CallContext) => (exported[name] as Method)(...parameters(context)),
  })),
];

function callsOf(name: string, { make, calls }: Surface): Call[] {
  return Object.entries(calls).map(([key, parameters]) => {
    const isStatic = key.startsWith('static ');
    return {
      name: `${name}: ${key}`,
      make: isStatic ? null : (make ?? null),
      run: (target, context) => {
        const owner = (isStatic ? exported[name] : target) as Record<PropertyKey, Method>;
        return owner[methodOf(key)]?.(...parameters(context));
      },
    };
  });
}

/** Returns the property of a key of `Surface.calls`. */
function methodOf(key: string): PropertyKey {
  const name = key.replace(/^static /, '').replace(/ \(.*\)$/, '');
  return symbols.get(name) ?? name;
}

const symbols: ReadonlyMap<string, symbol> = new Map([
  ['[asyncDispose]', Symbol.asyncDispose],
  ['[asyncIterator]', Symbol.asyncIterator],
  ['[inspect]', Symbol.for('nodejs.util.inspect.custom')],
]);

/** Returns the names of all methods of an object, including inherited ones. */
function methodsOf(target: object): Set<PropertyKey> {
  const names = new Set<PropertyKey>();
  for (let at = target; at !== Object.prototype; at = Object.getPrototypeOf(at) as object) {
    for (const name of Reflect.ownKeys(at)) {
      const property = Object.getOwnPropertyDescriptor(at, name);
      if (name !== 'constructor' && typeof property?.value === 'function') names.add(name);
    }
  }
  return names;
}

const isClass = (value: unknown): value is { readonly prototype: object } =>
  typeof value === 'function' && /^class\b/.test(Function.prototype.toString.call(value));

test('the list of public calls is complete', () => {
  for (const [name, value] of Object.entries(exported)) {
    if (typeof value !== 'function' || value.prototype instanceof Error) continue;
    if (!isClass(value)) {
      assert.ok(name in functions || withoutSession.has(name), `${name}() is not on the list`);
      continue;
    }
    const known = Object.keys(classes[name]?.calls ?? {});
    const listed = (isStatic: boolean): Set<PropertyKey> =>
      new Set(known.filter((key) => key.startsWith('static ') === isStatic).map(methodOf));
    const own = Reflect.ownKeys(value).filter(
      (key) => typeof Reflect.get(value, key) === 'function' && key !== 'prototype',
    );
    assert.ok(name in classes, `${name} is not on the list`);
    assert.deepEqual(listed(false), methodsOf(value.prototype as object), name);
    assert.deepEqual(listed(true), new Set(own), `static methods of ${name}`);
  }
});

test('the list of calls of returned objects is complete', async () => {
  const [server, zk] = await serverAndClient();
  const taking = takeAll(await server.client());
  await server.pass(0);
  await taking;
  for (const [name, { make, calls }] of Object.entries(results)) {
    const making = make?.({ zk, server, own: `/${name}` });
    await server.pass(0);
    const listed = new Set(Object.keys(calls).map(methodOf));
    assert.deepEqual(listed, methodsOf((await making) as object), name);
  }
});

/** The ways to end the session of a client. */
type Ending = (server: MemoryServer, clients: readonly client.ZooKeeper[]) => Promise<void>;

const expired: Ending = async (server, clients) => {
  for (const zk of clients) await server.expire(zk);
};

const endings: Readonly<Record<string, Ending>> = {
  'its session expires': expired,
  'the client is closed': async (_, clients) => {
    for (const zk of clients) void zk.close();
  },
  'no server is reached until the session expires': async (server, clients) => {
    server.isDown = true;
    for (const zk of clients) await server.disconnect(zk);
  },
};

interface Running {
  readonly call: Call;
  readonly context: CallContext;
  target: unknown;
  isSettled: boolean;
}

/**
 * Creates a server where all locks and the like are taken, and a client with an object for each
 * call.
 */
async function prepare(): Promise<{ server: MemoryServer; all: Running[] }> {
  const server = new MemoryServer();
  const taking = takeAll(await server.client());
  await server.pass(0);
  await taking;
  const all: Running[] = [];
  for (const [index, call] of allCalls.entries()) {
    const context = { zk: await server.client(), server, own: `/own-${index}` };
    const running: Running = { call, context, target: null, isSettled: false };
    const making = Promise.resolve(call.make?.(context)).then((target) => {
      running.target = target;
    });
    await server.pass(0);
    await making;
    all.push(running);
  }
  return { server, all };
}

/** Makes the call and consumes its result, including iterations. */
async function runToEnd(running: Running): Promise<void> {
  try {
    const result = await running.call.run(running.target, running.context);
    if (isIteration(result)) for await (const _ of result);
  } catch {
    // A rejection counts as settled.
  }
  running.isSettled = true;
}

const isIteration = (value: unknown): value is AsyncIterable<unknown> =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value;

const unsettled = (all: readonly Running[]): string[] =>
  all.filter(({ isSettled }) => !isSettled).map(({ call }) => call.name);

const clientsOf = (all: readonly Running[]): client.ZooKeeper[] =>
  all.map(({ context }) => context.zk);

for (const [name, end] of Object.entries(endings)) {
  test(`a call made after ${name} settles at once`, async () => {
    const { server, all } = await prepare();
    await end(server, clientsOf(all));
    await server.pass(60_000);
    assert.ok(clientsOf(all).every(({ state }) => client.isFinal(state)));
    server.isDown = false;
    for (const running of all) void runToEnd(running);
    await server.pass(0);
    assert.deepEqual(unsettled(all), []);
  });

  for (const isSilent of [true, false]) {
    const when = isSilent ? 'waits for its first answer' : 'waits for others';
    test(`a call that ${when} settles when ${name}`, async () => {
      const { server, all } = await prepare();
      server.isSilent = isSilent;
      for (const running of all) void runToEnd(running);
      await server.pass(100);
      const waiting = unsettled(all);
      assert.ok(waiting.includes('Mutex: acquire') && waiting.includes('ZooKeeper: watch'));
      await end(server, clientsOf(all));
      server.isSilent = false;
      await server.pass(60_000);
      assert.deepEqual(unsettled(all), []);
    });
  }
}
