import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { AddWatchMode, OpCode, Secret, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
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

/** Starts a server with the private znode /p, and an anonymous recursive watch on `/`. */
function start(isolatesUsers = true) {
  const { access, digestAuth } = defaultReplicaConfig;
  const config = {
    access: { ...access, isolatesUsers },
    digestAuth: { ...digestAuth, superDigest: new Secret(digestId) },
  };
  const server = new InProcessServer({ config }).start();
  const owner = ScriptedClient.open(server);
  owner.call(...auth('digest', credentials), SpecialXid.auth);
  owner.call(...setAcl('/', acl('world', 'anyone')));
  owner.call(...create('/p', { acl: acl('digest', digestId) }));
  const watcher = ScriptedClient.open(server);
  const watch = (path: string) =>
    watcher.call(...onPathWith(OpCode.addWatch, path, AddWatchMode.persistentRecursive));
  watch('/');
  const eventsOf = (...operations: Operation[]): string[] => {
    for (const operation of operations) assert.equal(owner.call(...operation).err, 0);
    return watcher.takeEvents().map(({ type, path }) => `${type} ${path}`);
  };
  return { watcher, watch, eventsOf };
}

test('as in ZooKeeper, a recursive watch tells the open znodes below a private one', () => {
  const { eventsOf } = start(false);
  assert.deepEqual(eventsOf(create('/p/a'), setData('/p', '')), ['1 /p/a']);
});

test('among isolated users, a recursive watch does not tell the open znodes below a private one', () => {
  const { eventsOf } = start();
  const changes = [create('/p/a'), create('/p/a/b'), setData('/p/a/b', ''), remove('/p/a/b')];
  assert.deepEqual(eventsOf(...changes, create('/open')), ['1 /open']);
});

test('a client gets the events of the paths that it has named below a private znode', () => {
  const { watcher, watch, eventsOf } = start();
  watcher.call(...exists('/p/a', true));
  assert.deepEqual(eventsOf(create('/p/a'), setData('/p/a', '')), ['1 /p/a']);
  watcher.call(...getChildren('/p/a', true));
  assert.deepEqual(eventsOf(remove('/p/a')), ['2 /p/a']);
  watch('/p/b');
  const changes = [create('/p/b'), create('/p/b/c'), remove('/p/b/c'), create('/p/bc')];
  assert.deepEqual(eventsOf(...changes), ['1 /p/b', '1 /p/b/c', '2 /p/b/c']);
});

test('a recursive watch tells a znode below a private one if its ACL names the client', () => {
  const { eventsOf } = start();
  const shared = { acl: [...acl('digest', digestId), ...acl('ip', '0.0.0.0/0')] };
  const changes = [create('/p/a', shared), create('/p/a/b'), remove('/p/a/b'), remove('/p/a')];
  assert.deepEqual(eventsOf(...changes), ['1 /p/a', '1 /p/a/b', '2 /p/a/b', '2 /p/a']);
});
