import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '@meerkat/world';
import type { HostPort } from '../base/ports.ts';
import { HostList } from './host-list.ts';

const servers = ['a', 'b', 'c'].map((host) => ({ host, port: 1 }));

test('servers are shuffled once, then tried in turn', () => {
  const hosts = new HostList(servers, { below: () => 0 });
  const first = [hosts.next(), hosts.next(), hosts.next()].map((server) => server.host);
  assert.deepEqual(first, ['b', 'c', 'a']);
  assert.equal(hosts.next().host, 'b');
});

test('a round is complete when every server has failed since the last success', () => {
  const hosts = new HostList(servers, { below: (bound) => bound - 1 });
  assert.deepEqual(
    [hosts.recordFailure(), hosts.recordFailure(), hosts.recordFailure(), hosts.recordFailure()],
    [false, false, true, false],
  );
  hosts.recordSuccess();
  assert.deepEqual(
    [hosts.recordFailure(), hosts.recordFailure(), hosts.recordFailure()],
    [false, false, true],
  );
});

/** One server for each letter. */
const named = (names: string): HostPort[] => names.split('').map((host) => ({ host, port: 1 }));

/** Applies the lists to 10,000 clients, and returns the number of clients of each server. */
function spread(...lists: readonly string[]): Record<string, number>[] {
  const counts: Record<string, number>[] = lists.map(() => ({}));
  for (let seed = 1; seed <= 10_000; seed++) {
    let server: HostPort | null = null;
    let hosts: HostList | null = null;
    for (const [i, list] of lists.entries()) {
      hosts ??= new HostList(named(list), new SeededRandom(seed * 7919));
      if (server === null || hosts.update(named(list), server)) {
        server = hosts.next();
        hosts.recordSuccess();
      }
      const count = counts[i] as Record<string, number>;
      count[server.host] = (count[server.host] ?? 0) + 1;
    }
  }
  return counts;
}

for (const lists of [
  ['abc', 'abcde'],
  ['abcde', 'abc'],
  ['abc', 'cde'],
  ['abc', 'def'],
  ['abc', 'bcdefg', 'fgh', 'ab', 'abcdefgh'],
] as const) {
  test(`the load stays balanced when the list changes from ${lists.join(' to ')}`, () => {
    for (const [i, counts] of spread(...lists).entries()) {
      const list = lists[i] ?? '';
      assert.deepEqual(Object.keys(counts).sort().join(''), list.split('').sort().join(''));
      for (const [host, count] of Object.entries(counts)) {
        const share = (count * list.length) / 10_000;
        assert.ok(Math.abs(share - 1) < 0.1, `${list}: ${host} has ${count}`);
      }
    }
  });
}

test('no client moves if its server is kept and none is added', () => {
  const hosts = new HostList(named('abc'), new SeededRandom(1));
  const server = hosts.next();
  hosts.recordSuccess();
  assert.equal(hosts.update(named('cba'), server), false);
  assert.equal(hosts.update([server], server), false);
  assert.deepEqual(hosts.next(), server);
});

test('a moving client tries every server of the new list before a new round starts', () => {
  const hosts = new HostList(named('abc'), new SeededRandom(2));
  const server = hosts.next();
  hosts.recordSuccess();
  const others = named('abcxy').filter(({ host }) => host !== server.host);
  assert.equal(hosts.update(others, server), true);
  const tried = others.map(() => hosts.next().host);
  assert.deepEqual([...tried].sort(), others.map(({ host }) => host).sort());
  assert.ok(!tried.slice(0, 2).some((host) => 'abc'.includes(host)), 'added servers come first');
  for (const { host } of others) assert.ok(others.some((other) => other.host === host));
});

test('a client without a previous connection starts with the first server of the new list', () => {
  const hosts = new HostList([], new SeededRandom(3));
  assert.equal(hosts.update(named('ab'), null), false);
  assert.deepEqual([hosts.next().host, hosts.next().host].sort(), ['a', 'b']);
});
