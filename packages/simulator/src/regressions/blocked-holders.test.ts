import assert from 'node:assert/strict';
import test from 'node:test';
import { type Lease, type LostWhen, Mutex } from '@meerkat/client/recipes';
import { formatRules, rulesPath, rulesRoot } from '@meerkat/engine';
import { SeededRandom, textOf } from '@meerkat/world';
import { superCredentials } from '../model/model-reconfig.ts';
import { drawRecipeSettings } from '../recipes/recipe-simulation.ts';
import { RecipeWorld } from '../recipes/world/recipe-world.ts';

// A client that is known to be blocked only after its handshake loses its session at once.

const distanceMs = 30;

/** Blocks the holder of a lock. Returns for how long it claims the lock after its deletion. */
async function claimAfterBlock(client: string, lostWhen: LostWhen) {
  const random = new SeededRandom(1);
  let lease: Lease | undefined;
  const world = new RecipeWorld(drawRecipeSettings(random), random, async ({ zk }) => {
    await zk.addAuth('digest', 'ann:secret');
    lease = await new Mutex(zk, '/lock', { lostWhen }).acquire();
  });
  const holder = world.clients[0] ?? assert.fail();
  for (const member of world.members) {
    member.start();
    world.fabric.setSlow(member.host, holder.host, distanceMs);
  }
  await world.runFor(3000);
  holder.start();
  await world.runFor(2000);
  const { sessionId, sessionTimeoutMs } = holder.zk;
  const held = lease ?? assert.fail('the lock was not granted');
  assert.ok(held.isHeld);

  const operator = world.addProcess(async (process) => {
    await process.zk.addAuth('digest', superCredentials);
    await process.ensure(rulesRoot);
    await process.ensure(rulesPath, textOf(formatRules([{ kind: 'block', client }])));
  });
  operator.start();
  let claimedMs = 0;
  for (let ms = 0; ms < 2 * sessionTimeoutMs; ms++) {
    await world.runFor(1);
    if (held.isHeld && world.truth.get(held.path) === null) claimedMs += 1;
  }
  assert.ok(world.truth.isEndedByOperator(sessionId));
  assert.ok(!held.isHeld);
  return { claimedMs, sessionTimeoutMs };
}

for (const client of ['ip:10.0.0.1', 'digest:ann']) {
  test(`a block of ${client} tells the holder of a lock before the lock is deleted`, async () => {
    assert.equal((await claimAfterBlock(client, 'disconnected')).claimedMs, 0);
  });

  test(`with lostWhen "expired", ${client} learns of it within a third of its timeout`, async () => {
    const { claimedMs, sessionTimeoutMs } = await claimAfterBlock(client, 'expired');
    assert.ok(claimedMs > 0 && claimedMs <= sessionTimeoutMs / 3 + distanceMs, `${claimedMs} ms`);
  });
}
