import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectStringOf, type Member, parseMembers } from './manifest.ts';
import { sharedHostWarnings } from './shared-hosts.ts';

function membersOf(voters: string, observers?: string): Member[] {
  const first = parseMembers(voters);
  const others = observers === undefined ? [] : parseMembers(observers, first, first.length + 1);
  return [...first, ...others.map((member) => ({ ...member, isObserver: true }))];
}

function add(host: string, members: readonly Member[]): number {
  const [member] = parseMembers(host, members, members.length + 1) as [Member];
  return member.clientPort;
}

test('a voter on the host of an observer gets other ports', () => {
  assert.equal(add('d', membersOf('a,b,c', 'd')), 2282);
});

test('an ensemble on one machine grows on that machine', () => {
  assert.equal(add('127.0.0.1', membersOf('127.0.0.1')), 2282);
  assert.equal(add('a', membersOf('a,a,a')), 2284);
});

test('localhost and 127.0.0.1 get different ports', () => {
  assert.equal(connectStringOf(membersOf('localhost,127.0.0.1')), 'localhost:2281,127.0.0.1:2282');
});

test('a host that a list repeats causes a warning, except in an ensemble on one machine', () => {
  const [voters, observers, ...rest] = sharedHostWarnings(membersOf('a,b,A', 'd,d'));
  assert.match(voters ?? '', /the voters 1 and 3 are on the same host, a,/);
  assert.match(observers ?? '', /the observers 4 and 5 are on the same host, d,/);
  assert.deepEqual(rest, []);
  assert.deepEqual(sharedHostWarnings(membersOf('a,a,a', 'a,a')), []);
  assert.deepEqual(sharedHostWarnings(membersOf('a,b,c', 'a,b,c')), []);
});
