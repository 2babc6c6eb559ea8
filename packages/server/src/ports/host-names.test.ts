import assert from 'node:assert/strict';
import type { LookupAddress } from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import test from 'node:test';
import { HostNames, type Resolver } from './host-names.ts';

const first: LookupAddress = { address: '10.0.0.1', family: 4 };
const second: LookupAddress = { address: '10.0.0.2', family: 4 };

/** Looks up all addresses of a name like `net.connect`. */
function ask(names: HostNames, host = 'zk1'): Promise<string> {
  return new Promise((resolve) => {
    names.lookup(host, { all: true }, (error, addresses) => {
      const list = addresses as LookupAddress[];
      resolve(error === null ? list.map(({ address }) => address).join() : (error.code ?? ''));
    });
  });
}

test('names are resolved for each connection, and the last addresses are used while DNS fails', async () => {
  const answers: (readonly LookupAddress[] | 'ENOTFOUND')[] = [
    'ENOTFOUND',
    [first],
    [second, first],
    'ENOTFOUND',
  ];
  const names = new HostNames((_host, done) => {
    const answer = answers.shift() ?? 'ENOTFOUND';
    if (answer !== 'ENOTFOUND') done(null, answer);
    else done(Object.assign(new Error('unknown'), { code: answer }), []);
  });
  assert.equal(await ask(names), 'ENOTFOUND');
  assert.equal(await ask(names), '10.0.0.1');
  assert.equal(await ask(names), '10.0.0.2,10.0.0.1');
  assert.equal(await ask(names), '10.0.0.2,10.0.0.1');
});

test('there is one lookup of a name at a time, and a slow one returns the last addresses', async () => {
  const pending: Parameters<Resolver>[1][] = [];
  const names = new HostNames((_host, done) => pending.push(done), 0);
  const both = [ask(names), ask(names)];
  assert.equal(pending.length, 1);
  pending.shift()?.(null, [first]);
  assert.deepEqual(await Promise.all(both), ['10.0.0.1', '10.0.0.1']);
  // This one is not answered.
  assert.equal(await ask(names), '10.0.0.1');
  assert.equal(pending.length, 1);
});

test('a lookup that is overdue already delays no further use of its name', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const now = t.mock.method(performance, 'now', () => 0);
  const pending: Parameters<Resolver>[1][] = [];
  const names = new HostNames((_host, done) => pending.push(done), 100);
  names.refresh(['zk1', '10.0.0.9']);
  pending.shift()?.(null, [first]);
  names.refresh(['zk1']);
  now.mock.mockImplementation(() => 100);
  const answer = ask(names);
  t.mock.timers.tick(1);
  assert.equal(await answer, '10.0.0.1');
  assert.equal(pending.length, 1);
});

test('0.0.0.0 listens on all addresses that a port without a host has', async (t) => {
  const [server, unbound] = [createServer(), createServer().listen(0)];
  t.after(() => {
    for (const each of [server, unbound]) each.close();
  });
  new HostNames(() => {}).listen(server, { host: '0.0.0.0', port: 0 }, () => true);
  await Promise.all([server, unbound].map((each) => once(each, 'listening')));
  const [own, all] = [server, unbound].map((each) => (each.address() as AddressInfo).address);
  assert.equal(own, all);
});
