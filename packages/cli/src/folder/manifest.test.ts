import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseMember } from '@meerkat/engine';
import {
  checkNewUsers,
  connectStringOf,
  type Member,
  memberOfLine,
  parseManifest,
  parseMembers,
} from './manifest.ts';
import { clientPartLike, memberLine } from './member-files.ts';

test('adopted members keep their client addresses, and a new one gets the same kinds', () => {
  const [added] = parseMembers('b:2181:2888:3888') as [Member];
  const like = { clientPort: 2181, adminPort: 8080, adopted: 'plain' } as const;
  for (const [part, expected] of [
    [';a:2181', ';b:2181'],
    [';[0:0:0:0:0:0:0:1]:2181;a:2281', ';[0:0:0:0:0:0:0:1]:2181;b:2281'],
    [';;0.0.0.0:2281', ';;0.0.0.0:2281'],
    ['', ''],
  ] as const) {
    const member = memberOfLine(parseMember(1, `a:2888:3888${part}`), like) as Member;
    assert.equal(memberLine(member), `a:2888:3888${part}`);
    assert.equal(clientPartLike(member, added), expected);
  }
});

test('members on the same host get different ports', () => {
  const members = parseMembers('a.example, b.example,A.example,[::1]:1:2:3');
  assert.equal(connectStringOf(members), 'a.example:2281,b.example:2281,a.example:2282,[::1]:1');
});

test('members on loopback addresses get different admin ports', () => {
  const members = parseMembers('127.0.0.11,127.0.0.12,a.example,localhost:1:2:3:4');
  assert.deepEqual(
    members.map(({ adminPort }) => adminPort),
    [8080, 8081, 8080, 4],
  );
});

test('invalid hosts and ports that are used twice are rejected', () => {
  for (const text of ['', '3', 'a,', '*.a', 'a\nb', 'a:1', 'a:1:2:65536', 'a:1:2:3,a:4:5:1']) {
    assert.throws(() => parseMembers(text), /a part of --members is/, text);
  }
});

test('the name of a user cannot leave the folder, extend a subject, or repeat', () => {
  for (const name of ['', '..', 'a/b', 'a,CN=admin', 'Admin']) {
    assert.throws(() => checkNewUsers([name], []), /the name is/, name);
  }
  for (const names of [['admin'], ['old'], ['new', 'new']]) {
    assert.throws(() => checkNewUsers(names, ['old']), /it exists/);
  }
});

test('the invalid field of an edited manifest is named', () => {
  const manifest = { members: parseMembers('a'), users: ['orders'], rotation: null };
  assert.deepEqual(parseManifest(JSON.stringify(manifest)), manifest);
  const edits = { members: [null], users: ['../x'], rotation: { step: 4 } };
  for (const [field, value] of Object.entries(edits)) {
    const text = JSON.stringify({ ...manifest, [field]: value });
    assert.throws(() => parseManifest(text), { message: `the field "${field}" is invalid` });
  }
});

test('a member is added to earlier ones on loopback addresses, which all had the port 8080', () => {
  const earlier = parseMembers('127.0.0.11,127.0.0.12');
  for (const member of earlier) Reflect.deleteProperty(member, 'adminPort');
  assert.equal(parseMembers('127.0.0.13', earlier, 3)[0]?.adminPort, 8081);
});
