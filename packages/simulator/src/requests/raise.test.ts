import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ErrorCode, Secret } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  auth,
  check,
  create,
  multi,
  type Operation,
  raise,
  readMultiResults,
  remove,
  sequential,
  setData,
} from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';

function start() {
  const digestAuth = { ...defaultReplicaConfig.digestAuth, superDigest: new Secret(digestId) };
  const server = new InProcessServer({ config: { digestAuth } }).start();
  const superuser = ScriptedClient.open(server);
  superuser.send(...auth('digest', credentials), -4);
  superuser.call(...create('/q'));
  return { server, superuser };
}

function errors(client: ScriptedClient, ...parts: Operation[]): number[] {
  return readMultiResults(client.call(...multi(parts))).map(({ err }) => err);
}

/** The next sequential child of /q, and its next version. */
function nextNumbers(client: ScriptedClient): unknown[] {
  const [created, set] = readMultiResults(
    client.call(...multi([sequential('/q/n-'), setData('/q', '')])),
  );
  return [created?.path, set?.stat?.version];
}

const raises = [raise(create('/q/x'), 5_000_000), remove('/q/x'), raise(setData('/q', ''), 77)];

test('a raised counter and version survive a crash', () => {
  const { server, superuser } = start();
  assert.deepEqual(errors(superuser, ...raises), [0, 0, 0]);
  server.crash();
  assert.deepEqual(nextNumbers(ScriptedClient.open(server.start())), ['/q/n-0005000000', 78]);
  assert.equal(server.replica.applier.digestMismatches, 0);
});

test('a raise never lowers a number, also not that of a pending transaction', () => {
  const { superuser } = start();
  superuser.send(...multi(raises));
  assert.deepEqual(
    errors(superuser, raise(create('/q/y'), 9), raise(setData('/q', ''), 77)),
    [0, 0],
  );
  assert.deepEqual(nextNumbers(superuser), ['/q/n-0005000001', 79]);
});

test('a failed multi raises nothing', () => {
  const { superuser } = start();
  assert.deepEqual(errors(superuser, ...raises, check('/q', 1)), [0, 0, 0, ErrorCode.badVersion]);
  assert.deepEqual(nextNumbers(superuser), ['/q/n-0000000000', 1]);
});

test('only a superuser may raise, although the ACL is open', () => {
  const guest = ScriptedClient.open(start().server);
  assert.deepEqual(errors(guest, raise(create('/q/x'), 9)), [ErrorCode.noAuth]);
  assert.deepEqual(errors(guest, raise(setData('/q', ''), 9)), [ErrorCode.noAuth]);
});

test('a raise of another operation, of a raise, or to a negative number is refused', () => {
  const { superuser } = start();
  for (const part of [raise(remove('/q'), 9), raise(check('/q'), 9), raise(create('/a'), -1)]) {
    assert.deepEqual(errors(superuser, part), [ErrorCode.badArguments]);
  }
  const nested = multi([raise(raise(create('/a'), 1), 1)]);
  assert.equal(superuser.call(...nested).err, ErrorCode.marshallingError);
});
