import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEnsembleLimits, defaultLimits } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedClient, SeededRandom } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import {
  acl,
  auth,
  check,
  create,
  exists,
  multi,
  multiErrors,
  type Operation,
  readMultiResults,
  setData,
} from '../model/operations.ts';
import { HostileFrames } from '../testing/hostile-frames.ts';

/** Anybody can add a digest identity. Each `auth` entry of an ACL then stands for 7 KB. */
const longIdentity = auth('digest', `${'u'.repeat(7000)}:secret`);

function creates(prefix: string, count: number): Operation {
  return multi(
    Array.from({ length: count }, (_, i) => create(`${prefix}${i}`, { acl: acl('auth', '') })),
  );
}

test('a transaction is at most 16 times as long as its request, plus 64 KB', () => {
  const client = ScriptedClient.open(new InProcessServer().start());
  client.call(...longIdentity, -4);
  assert.deepEqual(
    multiErrors(client.call(...creates('/n', 11))),
    Array(11).fill(ErrorCode.marshallingError),
  );
  assert.equal(client.call(...exists('/n0')).err, ErrorCode.noNode);
  assert.equal(client.call(...creates('/n', 10)).err, ErrorCode.ok);
});

test('a failed multi logs nothing but error codes', () => {
  const server = new InProcessServer({ disk: { latencyMs: 1 } }).start();
  const client = ScriptedClient.open(server);
  client.call(...exists('/'));
  const failing = multi([setData('/', new Uint8Array(10_000)), check('/none'), check('/')]);
  client.send(...failing);
  server.settle();
  const { pendingBytes } = server.replica.intake;
  assert.ok(pendingBytes > 3 * 12 && pendingBytes < 150, String(pendingBytes));
  assert.deepEqual(
    readMultiResults(client.call(...failing)).map(({ err }) => err),
    [ErrorCode.ok, ErrorCode.noNode, ErrorCode.runtimeInconsistency],
  );
});

test('generated frames of an anonymous client disturb no member and no other client', () => {
  // The learners read as much as those of Java with this jute.maxbuffer, and no more.
  const cluster = new ScriptedCluster({
    config: { limits: { ...defaultLimits, frameBytesMax: 20_000, extraBytesMax: 1024 } },
    ensemble: () => ({ limits: { ...defaultEnsembleLimits, proposalBytesMax: 21_024 } }),
  }).start();
  const server = cluster.server(cluster.first('following'));
  const other = ScriptedClient.open(server);
  other.call(...create('/other'));
  const writeMs = (): number => {
    const startMs = cluster.clock.monotonicMs();
    assert.equal(other.call(...setData('/other', 'x')).err, ErrorCode.ok);
    return cluster.clock.monotonicMs() - startMs;
  };
  const rolesSinceMs = (): number[] => cluster.members.map(({ roleSinceMs }) => roleSinceMs);
  const [quietMs, before] = [writeMs(), rolesSinceMs()];
  const random = new SeededRandom(1);
  const frames = new HostileFrames(random);
  for (let round = 0; round < 100; round++) {
    const hostile = ScriptedClient.open(server);
    hostile.knowsEvents = false;
    hostile.send(...longIdentity, -4);
    hostile.send(...creates(`/${round}-`, 1 + random.below(5)));
    for (let i = 0; i < 10; i++) hostile.sendBytes(frames.nextRequest());
    assert.ok(writeMs() < 2 * quietMs);
    hostile.disconnect();
  }
  cluster.advance(20_000);
  assert.deepEqual(rolesSinceMs(), before);
  assert.ok(cluster.notices.some((each) => each.includes('is too long for a transaction')));
});
