import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NotReadOnlyError } from '../base/errors.ts';
import { recipeLimits } from '../base/limits.ts';
import { connectedClient } from '../testing/fake-client.ts';
import { turn } from '../testing/fake-ports.ts';
import { untilAnswered, untilWritable } from './retry.ts';

test('a write is repeated after a read-only server once a read-write server is found', async () => {
  const readOnly = { canBeReadOnly: true, reconnectJitterMs: 0 };
  const { zk, ports, stream } = await connectedClient(readOnly, 'one:1', { readOnly: true });
  let attempts = 0;
  const written = untilAnswered(zk, async () => {
    attempts++;
    if (zk.state.status !== 'connected') throw new NotReadOnlyError();
    return 'written';
  });
  await turn();
  assert.equal(attempts, 1);
  await stream.fail();
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  assert.equal(await written, 'written');
  assert.equal(attempts, 2);
});

test('a wait for a read-write server warns only if it lasts', async () => {
  const readOnly = { canBeReadOnly: true, reconnectJitterMs: 0, sessionTimeoutMs: 600_000 };
  const welcome = { readOnly: true, timeoutMs: 600_000 };
  const { zk, ports } = await connectedClient(readOnly, 'one:1', welcome);
  const warnings: string[] = [];
  Object.assign(ports, { warn: (message: string) => warnings.push(message) });
  for (const waitMs of [recipeLimits.silentWaitMsMax - 1000, recipeLimits.silentWaitMsMax]) {
    assert.deepEqual(warnings, []);
    const controller = new AbortController();
    untilWritable(zk, controller.signal).catch(() => {});
    await ports.pass(waitMs);
    controller.abort();
    await turn();
  }
  assert.match(warnings.join(), /^A recipe waits, because its server is read-only/);
});
