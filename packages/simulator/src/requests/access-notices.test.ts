import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig, formatRules, rulesPath, rulesRoot } from '@meerkat/engine';
import {
  AddWatchMode,
  accessNoticesPath,
  accessNoticeType,
  OpCode,
  Secret,
  SpecialXid,
} from '@meerkat/protocol';
import { ScriptedClient, textOf } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  acl,
  auth,
  create,
  exists,
  getChildren,
  type Operation,
  onPathWith,
  remove,
  setAcl,
  setData,
} from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';

const [open, closed] = [acl('world', 'anyone'), acl('digest', digestId)];

const watchTree = (path: string): Operation =>
  onPathWith(OpCode.addWatch, path, AddWatchMode.persistentRecursive);
const ask = exists(accessNoticesPath, false);

/** Starts a server with /t, /t/a and the private /t/p, and an anonymous client with requests. */
function start(...requests: Operation[]) {
  const { digestAuth } = defaultReplicaConfig;
  const config = { digestAuth: { ...digestAuth, superDigest: new Secret(digestId) } };
  const server = new InProcessServer({ config }).start();
  const [owner, watcher] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  owner.call(...auth('digest', credentials), SpecialXid.auth);
  for (const path of ['/t', '/t/a']) owner.call(...create(path));
  owner.call(...create('/t/p', { acl: closed }));
  for (const request of requests) watcher.call(...request);
  const eventsOf = (...operations: Operation[]): string[] => {
    for (const operation of operations) assert.equal(owner.call(...operation).err, 0);
    const events = watcher.takeEvents();
    return events.map(({ type, path }) => `${type === accessNoticeType ? 'notice' : type} ${path}`);
  };
  return { watcher, eventsOf };
}

const hiddenChanges = [
  setAcl('/t/a', closed),
  setData('/t/a', 'new'),
  setAcl('/t/a', open),
  create('/t/b', { acl: closed }),
  remove('/t/b'),
];

test('a connection that has asked learns when a znode is closed, opened, created or deleted', () => {
  assert.deepEqual(start(ask, watchTree('/t')).eventsOf(...hiddenChanges), [
    'notice /t/a',
    'notice /t/a',
    'notice /t/b',
    'notice /t/b',
  ]);
});

test('a connection that has not asked gets no notice, and loses its watch as in ZooKeeper', () => {
  assert.deepEqual(start(watchTree('/t')).eventsOf(...hiddenChanges), []);
  const { watcher, eventsOf } = start(exists('/t/a', true));
  assert.deepEqual(eventsOf(...hiddenChanges, setData('/t/a', 'later')), []);
  watcher.call(...auth('digest', 'other:secret'), SpecialXid.auth);
  assert.deepEqual(eventsOf(), []);
});

test('the notice of a new ACL reaches the watchers of a znode and of its parent, and uses no watch up', () => {
  for (const watch of [exists('/t/a', true), getChildren('/t/a', true), getChildren('/t', true)]) {
    const { eventsOf } = start(ask, watch);
    assert.deepEqual(eventsOf(setAcl('/t/a', closed), setAcl('/t/a', open)), [
      'notice /t/a',
      'notice /t/a',
    ]);
    assert.equal(eventsOf(remove('/t/a')).length, 1);
  }
});

test('no notice tells of a value, of an ACL that changes nothing, or of a znode without a watch', () => {
  const { eventsOf } = start(ask, watchTree('/t'));
  const changes = [
    setData('/t/p', 'secret'),
    setAcl('/t/p', acl('ip', '203.0.113.9')),
    setAcl('/t/a', [...open, ...closed]),
    create('/other', { acl: closed }),
    setAcl('/other', open),
  ];
  assert.deepEqual(eventsOf(...changes), []);
});

test('no notice tells a name below a znode that the client may not list', () => {
  const { eventsOf } = start(ask, watchTree('/'), getChildren('/t/a', true));
  assert.deepEqual(eventsOf(create('/t/a/x'), setAcl('/t/a', closed)).at(-1), 'notice /t/a');
  const changes = ['/t/p/x', '/t/a/y'].flatMap((path) => [
    create(path, { acl: closed }),
    setAcl(path, open),
    setAcl(path, closed),
    remove(path),
  ]);
  assert.deepEqual(eventsOf(...changes), []);
  const listing = start(ask);
  listing.eventsOf(create('/t/a/x'));
  listing.watcher.call(...getChildren('/t/a', true));
  assert.deepEqual(listing.eventsOf(setAcl('/t/a', closed), setAcl('/t/a/x', closed)), [
    'notice /t/a',
  ]);
});

test('a new identity or confinement has a notice without a path, and a confined client no other', () => {
  const { watcher, eventsOf } = start(ask);
  watcher.call(...auth('digest', 'other:secret'), SpecialXid.auth);
  assert.deepEqual(eventsOf(), ['notice ']);
  const rule = { kind: 'confine', client: 'digest:other', write: ['/own'], read: [] } as const;
  const confine = [
    create(rulesRoot),
    create(rulesPath, { data: formatRules([]) }),
    setData(rulesPath, textOf(formatRules([rule]))),
  ];
  assert.deepEqual(eventsOf(...confine), ['notice ']);
  watcher.call(...watchTree('/t'));
  assert.deepEqual(eventsOf(...hiddenChanges), []);
});
