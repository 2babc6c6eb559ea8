import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { request } from '../../../support/admin/http.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { signIn, signOut, untilOpen, visit } from '../../../support/console/console-page.ts';
import {
  connectFrom,
  createSampleTree,
  createTasks,
} from '../../../support/console/sample-data.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest(
  'the console reads and changes the tree',
  ['chromium'],
  async (suite) => {
    const { server, url } = await startAdminServer({
      'admin.writes': 'open',
      'admin.clusterName': 'shop',
      'admin.clusterColor': '#cc3322',
      maxSessionTimeout: 60_000,
    });
    suite.after(() => server.stop());
    const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
    await createSampleTree(zk);
    const dataOf = async (path: string) =>
      Buffer.from((await zk.getData(path)).data ?? []).toString();
    const page = await openPage(suite, url);
    const dialog = page.getByRole('dialog');
    const openZnode = async (path: string) => {
      await visit(page, `tree?path=${encodeURIComponent(path)}`);
      await untilOpen(page, path);
    };
    const openEditor = async (t: TestContext, path: string) => {
      const tab = await openPage(t, `${url}/ui/#/tree?path=${path}`);
      await button(tab, 'Allow changes').click();
      await button(tab, 'Edit').click();
      return tab;
    };

    await suite.test(
      'the root leads to the overview, whose title and icon name the cluster',
      async () => {
        await see(page, 'It is standalone');
        await page.locator('link[rel=icon][href*="cc3322"]').waitFor({ state: 'attached' });
        assert.equal(await page.title(), 'shop · Overview · Meerkat');
      },
    );

    await suite.test('a znode has its data, its writer and its ACL, and is read only', async () => {
      await openZnode('/orders/config');
      await see(page, '"poolSize": 20');
      await see(page, /changed .* by 127\.0\.0\.1/);
      await see(page, 'Anyone can read. digest:ops can do everything.');
      await button(page, 'Hex').click();
      await see(page, '7b 22 64 61');
      await row(page, 'routes').click();
      await see(page, '"/cart": "checkout"');
      for (const name of ['Edit', 'New child', 'Copy', 'Move', 'Import', 'Delete']) {
        assert.ok(await button(page, name).isDisabled(), name);
      }
    });

    await suite.test('the writes of other clients appear without a reload', async () => {
      await openZnode('/solr');
      await zk.multi([
        { op: 'setData', path: '/solr', data: 'fresh data' },
        { op: 'create', path: '/solr/newcomer' },
      ]);
      await see(page, 'fresh data');
      await see(page.getByRole('treegrid'), 'newcomer');
      await visit(page, 'changes?path=/solr&live=true');
      await see(page, '/solr/newcomer');
      await zk.setData('/solr', 'later');
      await row(page, '5 B').getByRole('button').click();
      await see(page.getByRole('deletion'), 'fresh data');
      await see(page.getByRole('insertion'), 'later');
    });

    await suite.test('markup in names and data is shown as text', async () => {
      const markup = '<img src=x onerror=alert(1)>';
      const path = await zk.create(`/${markup} ?#%2F&+`, markup);
      await openZnode(path);
      await see(page.getByRole('treegrid'), markup);
      await see(page.getByRole('figure'), markup);
      assert.equal(await page.locator('main img').count(), 0);
      await visit(page, 'changes');
      await row(page, markup).getByRole('button').click();
      await see(page.getByRole('insertion'), markup);
      assert.equal(await page.locator('main img').count(), 0);
    });

    await button(page, 'Allow changes').click();

    await suite.test(
      'the second of two edits is refused, and the three texts are shown',
      async (t) => {
        await openZnode(await zk.create('/shared', 'at first'));
        await button(page, 'Edit').click();
        const second = await openEditor(t, '/shared');
        await page.getByRole('textbox').fill('from one');
        await second.getByRole('textbox').fill('from two');
        await button(page, 'Save').click();
        // The second tab knows the new version, and must not use it for its own edit.
        await see(second, 'Version 1');
        await button(second, 'Save').click();
        await see(second, '(version 1; you edited version 0)');
        for (const [name, text] of Object.entries({
          Original: 'at first',
          Theirs: 'from one',
          Yours: 'from two',
        })) {
          await see(second.getByRole('figure', { name }), text);
        }
        assert.equal(await dataOf('/shared'), 'from one');
        await button(second, 'Replace version 1').click();
        await see(second, 'Version 2');
        assert.equal(await dataOf('/shared'), 'from two');
      },
    );

    await suite.test(
      'the permission for changes ends after ten minutes, and the edit stays',
      async (t) => {
        const tab = await openEditor(t, await zk.create('/slow-edit'));
        await tab.getByRole('textbox').fill('unsaved');
        await tab.evaluate('{ const { now } = Date; Date.now = () => now() + 600_000; }');
        await see(tab, 'Read only');
        assert.ok(await button(tab, 'Save').isDisabled());
        assert.equal(await tab.getByRole('textbox').inputValue(), 'unsaved');
      },
    );

    await suite.test('a subtree is created, copied, exported and imported', async () => {
      await openZnode(await zk.create('/source'));
      await button(page, 'New child').click();
      await dialog.getByLabel('Name').fill('leaf');
      await dialog.getByLabel('Data').fill('配置');
      await button(dialog, 'Create').click();
      await untilOpen(page, '/source/leaf');
      await openZnode('/source');
      const [file] = await Promise.all([
        page.waitForEvent('download'),
        button(page, 'Export').click(),
      ]);
      for (const action of ['Copy', 'Import']) {
        await button(page, action).click();
        if (action === 'Import')
          await dialog.getByLabel('Exported file').setInputFiles(await file.path());
        await dialog.getByLabel('path').fill(`/${action}`);
        await button(dialog, 'Preview').click();
        await see(dialog, '2 to create');
        assert.equal(await zk.exists(`/${action}`), null);
        await button(dialog, action).click();
        await untilOpen(page, `/${action}`);
        assert.equal(await dataOf(`/${action}/leaf`), '配置');
      }
    });

    await suite.test('a deletion shows its size and needs the name of the cluster', async () => {
      await zk.create('/trash/owner', '', { parents: 'persistent', mode: 'ephemeral' });
      await openZnode('/trash');
      await button(page, 'Delete').click();
      await see(dialog, /2 znodes .* 1 ephemeral\./);
      await dialog.getByRole('textbox').fill('other');
      assert.ok(await button(dialog, 'Delete').isDisabled());
      await dialog.getByRole('textbox').fill('shop');
      await button(dialog, 'Delete').click();
      await untilOpen(page, '/');
      await visit(page, 'tree?path=/trash');
      await see(page, '/trash does not exist.');
    });

    await suite.test(
      'the key End shows the last of 100,000 children, and a prefix finds others',
      async () => {
        await createTasks(zk, '/tasks', 100_000);
        await openZnode('/tasks');
        await see(page, 'task-000000');
        await page.getByRole('treegrid').press('End');
        assert.equal(await row(page, 'task-099999').getAttribute('aria-setsize'), '100000');
        assert.ok((await page.getByRole('row').count()) < 60);
        await page.keyboard.press('Enter');
        await untilOpen(page, '/tasks/task-099999');
        await page.getByLabel('Filter /tasks by prefix').fill('task-05432');
        assert.equal(await row(page, 'task-054321').getAttribute('aria-setsize'), '10');
      },
    );

    await suite.test('a parent with 200,000 children is deleted', async () => {
      await createTasks(zk, '/leak', 200_000);
      await openZnode('/leak');
      await button(page, 'Delete').click();
      await see(dialog, 'This deletes 200,001 znodes');
      await dialog.getByRole('textbox').fill('shop');
      await button(dialog, 'Delete').click();
      await untilOpen(page, '/');
      assert.equal(await zk.exists('/leak'), null);
    });

    await suite.test(
      'a page of another origin can neither write nor reset the statistics',
      async (t) => {
        const foreign = createServer((_, response) => response.end('<!doctype html>'));
        await once(foreign.listen(0, '127.0.0.1'), 'listening');
        t.after(() => void foreign.close());
        const received = async () =>
          (await request(`${url}/commands/monitor`)).json<{ packets_received: number }>()
            .packets_received;
        await Promise.all(Array.from({ length: 500 }, () => zk.exists('/')));
        const before = await received();
        const attack = `Promise.allSettled([
      ...['cors', 'no-cors'].map((mode) => fetch('${url}/api/v1/multi', {
        mode, method: 'POST', headers: { 'content-type': 'application/json' },
        body: '[{"op":"create","path":"/forged"}]',
      })),
      Object.assign(new Image(), { src: '${url}/commands/stat_reset' }).decode(),
    ]).then(() => {})`;
        const attacker = await openPage(
          t,
          `http://127.0.0.1:${(foreign.address() as AddressInfo).port}`,
        );
        await attacker.evaluate(attack);
        assert.equal(await zk.exists('/forged'), null);
        assert.ok((await received()) >= before);

        // The console itself can do both.
        await page.evaluate(attack);
        assert.notEqual(await zk.exists('/forged'), null);
        await visit(page, 'member');
        await button(page, 'Reset statistics').click();
        await button(dialog, 'Reset statistics').click();
        await dialog.waitFor({ state: 'detached' });
        assert.ok((await received()) < before);
      },
    );
  },
  { timeoutMs: 400_000 },
);

peerTest(
  'a wrong password is noticed, and only the right one allows a save',
  ['chromium'],
  async (t) => {
    const { server, url } = await startAdminServer({ maxSessionTimeout: 60_000 });
    t.after(() => server.stop());
    await createSampleTree((await connectFrom(t, server.connectString, '127.0.0.1', 'ann')).zk);
    const page = await openPage(t, `${url}/ui/#/tree?path=/orders/config`);
    await signIn(page, 'ann', 'wrong');
    await see(page, 'No ACL names ann. Check the password.');
    assert.ok(await button(page, 'Edit').isDisabled());
    await page.keyboard.press('e');
    assert.equal(await button(page, 'Allow changes').or(button(page, 'Save')).count(), 0);
    await row(page, 'secrets').click();
    await see(page, 'You cannot read /orders/secrets.');

    await signIn(page, 'ann', 'secret');
    await see(page, 'hunter2');
    await button(page, 'Allow changes').click();
    await page.keyboard.press('e');
    await page.getByRole('textbox').fill('hunter3');
    await button(page, 'Save').click();
    await see(page.getByRole('figure'), 'hunter3');

    await signOut(page);
    await visit(page, 'tree?path=/orders/secrets');
    await see(page, 'You cannot read /orders/secrets.');
  },
);
