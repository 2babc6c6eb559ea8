import assert from 'node:assert/strict';
import test from 'node:test';
import { parseMember, QuorumConfigError } from './member.ts';
import { formatQuorumConfig, isSameQuorumConfig, parseQuorumConfig } from './quorum-config.ts';

test('a configuration is parsed and formatted like in Java', () => {
  const text = [
    'version=10000000a',
    'server.2=[::1]:2888:3888:observer;[2001:db8::2]:2181',
    'server.1=zoo1:2888:3888;2181',
    'server.17=10.1:2888:3888|zoo17:2889:3889',
  ].join('\n');
  const printed = [
    'server.1=zoo1:2888:3888:participant;0.0.0.0:2181',
    'server.17=10.0.0.1:2888:3888|zoo17:2889:3889:participant',
    'server.2=[0:0:0:0:0:0:0:1]:2888:3888:observer;[2001:db8:0:0:0:0:0:2]:2181',
    'version=10000000a',
  ].join('\n');
  assert.equal(formatQuorumConfig(parseQuorumConfig(text)), printed);
  assert.equal(formatQuorumConfig(parseQuorumConfig(printed)), printed);
});

test('groups and weights come after the members, and a missing weight is 1', () => {
  const text = 'server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\ngroup.7=3:1\ngroup.5=2\nweight.2=0';
  assert.equal(
    formatQuorumConfig(parseQuorumConfig(text)),
    [
      'server.1=a:1:2:participant',
      'server.2=b:1:2:participant',
      'server.3=c:1:2:participant',
      'group.5=2',
      'group.7=1:3',
      'weight.1=1',
      'weight.2=0',
      'weight.3=1',
      'version=0',
    ].join('\n'),
  );
});

test('an invalid configuration is refused with the expected format', () => {
  const refused: readonly [string, RegExp][] = [
    ['server.1=a:1', /expected host:2888:3888/],
    ['server.1=a:1:2:3:4', /expected host:2888:3888/],
    ['server.1=:1', /expected host:2888:3888/],
    ['server.1=a:1:66000', /the port of server\.1 is "66000"/],
    ['server.1=a:1:1', /uses port 1 twice/],
    ['server.1=a:1:2:king', /expected participant or observer/],
    ['server.1=a:1:2:observer|b:1:2:participant', /the roles of server\.1 are/],
    ['server.1=a:1:2;x:y', /the client address of server\.1 is/],
    ['server.x=a:1:2', /a number of server\.x is/],
    ['server.1=a:1:2\ngroup.1=1\ngroup.2=1', /and in another group/],
    ['server.1=a:1:2\nweight.1=1', /is in no group/],
    ['server.1=a:1:2\ngroup.1=1:2', /Server 2 in group\.1 is no voter/],
    ['server.1=a:1:2\ntickTime=2000', /the key is "tickTime"/],
    ['server.1=a:1:2\nversion=fffffffffffffff', /version is "f+"/],
    ['server.1=\\u12', /four hexadecimal digits/],
  ];
  for (const [text, message] of refused) {
    assert.throws(() => parseQuorumConfig(text), { name: 'QuorumConfigError', message }, text);
  }
  assert.throws(() => parseMember(1, ''), QuorumConfigError);
});

test('configurations are equal if their versions or all of their members are', () => {
  const config = (text: string) => parseQuorumConfig(text);
  const a = config('server.1=a:1:2\nserver.2=b:1:2\nversion=1');
  assert.ok(isSameQuorumConfig(a, config('server.1=other:1:2\nversion=1')));
  assert.ok(isSameQuorumConfig(a, config('server.1=a:1:2\nserver.2=b:1:2\nversion=2')));
  assert.ok(!isSameQuorumConfig(a, config('server.1=a:1:2\nserver.2=b:1:3\nversion=2')));
  assert.ok(!isSameQuorumConfig(a, config('server.1=a:1:2\nversion=2')));
  const hierarchical = 'server.1=a:1:2\nserver.2=b:1:2\ngroup.1=1:2\nversion=';
  assert.ok(!isSameQuorumConfig(a, config(`${hierarchical}1`)));
  assert.ok(
    !isSameQuorumConfig(config(`${hierarchical}1`), config(`${hierarchical}2\nweight.1=0`)),
  );
});

test('a host that would change the lines of a saved configuration is refused', () => {
  for (const member of ['a\\nb:1:2', 'a\\\\u:1:2', 'a:1:2;b\\rc:3', '[[a]:1:2']) {
    assert.throws(() => parseQuorumConfig(`server.1=${member}`), /a host of server\.1 is/, member);
  }
});

test('a member without an address is refused', () => {
  assert.throws(() => parseQuorumConfig('server.1=|'), /server\.1 has no address/);
});
