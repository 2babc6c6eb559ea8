import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectStringOf, type Member, parseMembers } from './manifest.ts';
import { checkOwnHost, sharedHostWarnings } from './shared-hosts.ts';

function membersOf(voters: string, observers?: string, change?: Partial<Member>): Member[] {
  const first = parseMembers(voters);
  const others = observers === undefined ? [] : parseMembers(observers, first, first.length + 1);
  return [...first, ...others.map((member) => ({ ...member, isObserver: true, ...change }))];
}

function add(host: string, members: readonly Member[]): number {
  const [member] = parseMembers(host, members, members.length + 1) as [Member];
  checkOwnHost(member, members);
  return member.clientPort;
}

test('another spelling of the host of a voter is refused', () => {
  assert.throws(() => add('[2001:DB8:0::1]', membersOf('a,[2001:db8::1]')), /member 2 has/);
  assert.throws(() => add('localhost', membersOf('a,127.0.0.1')), /member 2 has/);
  const edited = membersOf('a,b').map((member) => ({ ...member, host: member.host.toUpperCase() }));
  assert.throws(() => add('b', edited), /member 2 has/);
});

test('a voter may share its host with an observer, but not with a member that is joining', () => {
  assert.equal(add('d', membersOf('a,b,c', 'd')), 2282);
  assert.throws(() => add('d', membersOf('a,b,c', 'd', { stage: 'joining' })), /member 4 has/);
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
