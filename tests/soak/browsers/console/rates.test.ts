import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import type { Locator } from 'playwright-core';
import { startAdminEnsemble } from '../../../support/admin/admin-servers.ts';
import { openPage, row, see } from '../../../support/browser.ts';
import { visit } from '../../../support/console/console-page.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest('the rates in the console are those of a known load', ['chromium'], async (suite) => {
  const { ensemble, urlOf } = await startAdminEnsemble(suite);
  const connectAs = async (user: string, id: number) => {
    const auth = [{ scheme: 'digest', auth: `${user}:a` }];
    const client = await connect(ensemble.member(id).connectString, { auth });
    suite.after(() => client.close());
    return client;
  };
  const [idle, steady] = [await connectAs('idle', 2), await connectAs('steady', 2)];
  const [writer, bursty] = [await connectAs('writer', 2), await connectAs('bursty', 1)];
  for (const path of ['/app', '/w', '/other']) await writer.create(path);
  await Promise.all(Array.from({ length: 10_000 }, () => idle.getData('/app')));
  const stop = new AbortController();
  /** Sends `count` requests every `everyMs`, and catches up after a delay. */
  const load = async (count: number, everyMs: number, request: () => Promise<unknown>) => {
    for (let dueMs = performance.now(); !stop.signal.aborted; dueMs += everyMs) {
      await delay(Math.max(0, dueMs - performance.now()));
      await Promise.all(Array.from({ length: count }, request));
    }
  };
  const loads = [
    load(62, 100, () => steady.getData('/app')),
    load(5, 100, () => writer.setData('/w', 'x')),
    load(500, 5000, () => bursty.getData('/other')),
  ];
  const page = await openPage(suite, `${urlOf(1)}/ui/#/locks`);
  // All windows of the rates have to be full of this load.
  await delay(13_000);
  const assertNear = async (cell: Locator, expected: number, tolerance = 0.1 * expected) => {
    const shown = Number((await cell.textContent())?.replaceAll(',', ''));
    suite.diagnostic(`${shown} for ${expected}`);
    assert.ok(Math.abs(shown - expected) <= tolerance, `${shown}, expected ${expected}`);
  };
  const cellOf = (text: string, column: number) => row(page, text).locator('td').nth(column);

  await suite.test('the first list of sessions has their present rates', async () => {
    await visit(page, 'clients?sort=requests');
    await assertNear(cellOf('digest:steady', 6), 620);
    await assertNear(cellOf('digest:writer', 6), 50);
    await assertNear(cellOf('digest:idle', 6), 0, 1);
    await see(page.getByRole('row').nth(1), 'digest:steady');
  });

  await suite.test('a subtree with writes does not get the reads beside it', async () => {
    await visit(page, 'clients?tab=costs');
    await assertNear(cellOf('/w', 3), 50);
    await assertNear(cellOf('/app', 3), 620);
  });

  await suite.test('bursts count in the rate of a member', async () => {
    await visit(page, 'member');
    // The edge of the window can cut a burst.
    await assertNear(page.locator('dt:text-is("Requests/s") + dd'), 100, 55);
  });

  await suite.test('the day has no peak, because its points are minutes', async () => {
    await visit(page, 'overview?range=day&table=true');
    await see(page, 'highest minute per');
  });
  stop.abort();
  await Promise.all(loads);
});
