import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { BadVersionError, NoNodeError } from '../base/errors.ts';
import type { StandardSchema } from '../base/standard-schema.ts';
import { connectedClient } from '../testing/fake-client.ts';
import { turn } from '../testing/fake-ports.ts';
import { MemoryServer, serverAndClient } from '../testing/memory-server.ts';
import { bytes, type Codec, CodecError, json, utf8, ValidationError } from './codecs.ts';

interface PortInput {
  readonly port: number;
  readonly host?: string;
}

/** A validator like those of zod: adds a default value, and is asynchronous. */
const portSchema: StandardSchema<PortInput, Required<PortInput>> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) => {
      const { port, host = 'localhost' } = value as { port?: unknown; host?: string };
      if (typeof port === 'number') return Promise.resolve({ value: { port, host } });
      const issue = { message: 'expected a number', path: [{ key: 'port' }] };
      return Promise.resolve({ issues: [issue] });
    },
  },
};

async function roundTrip<Value, Input>(codec: Codec<Value, Input>, value: Input): Promise<Value> {
  const stored = await codec.encode(value);
  return codec.decode(typeof stored === 'string' ? Buffer.from(stored) : stored);
}

test('json() and utf8() return the original values', () =>
  fc.assert(
    fc.property(fc.jsonValue(), fc.string({ unit: 'grapheme' }), async (value, text) => {
      const plain = JSON.parse(JSON.stringify(value)) as unknown;
      assert.deepEqual(await roundTrip(json(), value), plain);
      assert.equal(await roundTrip(utf8(), text), text);
    }),
  ));

test('bytes() changes neither bytes nor null', async () => {
  const data = Uint8Array.of(0, 255);
  assert.equal(await roundTrip(bytes(), data), data);
  assert.equal(await roundTrip(bytes(), null), null);
});

test('typed znodes are created, read, written and found with values', async () => {
  const [server, zk] = await serverAndClient();
  const ports = zk.typed(json(portSchema));
  assert.equal(await server.run(ports.create('/p', { port: 80 })), '/p');
  const { value, stat } = await server.run(ports.getData('/p'));
  assert.deepEqual(value, { port: 80, host: 'localhost' });
  await server.run(ports.setData('/p', { port: 81, host: 'h' }, { version: stat.version }));
  assert.deepEqual((await server.run(ports.find('/p')))?.value, { port: 81, host: 'h' });
  assert.equal(await server.run(ports.find('/nothing')), null);
  await assert.rejects(server.run(ports.getData('/nothing')), NoNodeError);
  const stale = ports.setData('/p', { port: 82 }, { version: stat.version });
  await assert.rejects(server.run(stale), BadVersionError);
  await server.run(
    zk.multi([{ op: 'setData', path: '/p', data: await ports.encode('/p', { port: 9 }) }]),
  );
  const { data } = await server.run(zk.getData('/p'));
  assert.deepEqual(await ports.decode('/p', data), { port: 9, host: 'localhost' });
});

test('update() loses no concurrent write', async () => {
  const server = new MemoryServer();
  const clients = [await server.client(), await server.client(), await server.client()];
  const counters = clients.map((zk) => zk.typed(json<number>()));
  await server.run((counters[0] as (typeof counters)[0]).create('/n', 0));
  const updates = counters.flatMap((counter) =>
    Array.from({ length: 10 }, () => counter.update('/n', (n) => n + 1)),
  );
  const all = Promise.all(updates);
  await server.pass(100);
  const values = (await all).map(({ value }) => value).sort((a, b) => a - b);
  assert.deepEqual(
    values,
    Array.from({ length: 30 }, (_, i) => i + 1),
  );
});

test('an invalid value is rejected before a request is sent', async () => {
  const { zk, stream } = await connectedClient();
  const wrong: Promise<unknown>[] = [
    zk.typed(json(portSchema)).create('/p', { port: 'x' } as unknown as PortInput),
    zk.typed(json()).setData('/p', undefined),
    zk.typed(json()).setData('/p', 1n),
    zk.typed(utf8()).setData('/p', '\ud800'),
    zk.typed(utf8()).setData('/p', 7 as unknown as string),
  ];
  for (const call of wrong) {
    await assert.rejects(call, (error) => {
      assert.ok(error instanceof CodecError);
      assert.equal(error.path, '/p');
      assert.equal(error.action, 'encode');
      assert.match(error.message, /^Cannot encode the data of \/p: /);
      return true;
    });
  }
  await turn();
  assert.equal(stream.unseen, 0);
});

test('invalid data is a CodecError with the path, the bytes and the issues', async () => {
  const [server, zk] = await serverAndClient();
  const secret = '{"password":"hunter2"';
  for (const [codec, data, issues] of [
    [json(), secret, 0],
    [json(portSchema), `${secret}}`, 1],
    [json(), null, 0],
    [utf8(), Uint8Array.of(0xff), 0],
  ] as const) {
    await server.run(zk.create('/x', data));
    await assert.rejects(server.run(zk.typed<unknown>(codec).getData('/x')), (error) => {
      assert.ok(error instanceof CodecError);
      assert.equal(error.path, '/x');
      assert.equal(error.action, 'decode');
      assert.equal(error.issues.length, issues);
      if (issues > 0) assert.ok(error.cause instanceof ValidationError);
      assert.ok(!error.message.includes('hunter2'), 'the message does not contain the value');
      const expected = typeof data === 'string' ? Buffer.from(data) : data;
      assert.deepEqual(
        error.data === null ? null : Buffer.from(error.data ?? []),
        expected === null ? null : Buffer.from(expected),
      );
      return true;
    });
    await server.run(zk.delete('/x'));
  }
});
