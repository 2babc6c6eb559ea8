import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { checkPage } from '../../../support/accessibility.ts';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { visit } from '../../../support/console/console-page.ts';
import { connectFrom, createSampleTree, joinQueue } from '../../../support/console/sample-data.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest(
  'the console is accessible',
  ['chromium'],
  async (suite) => {
    const { server, url } = await startAdminServer({
      'admin.writes': 'open',
      maxSessionTimeout: 60_000,
    });
    suite.after(() => server.stop());
    const { zk, id } = await connectFrom(suite, server.connectString, '127.0.0.1', 'ops');
    const waiter = await connectFrom(suite, server.connectString, '127.0.0.1', 'jobs');
    await createSampleTree(zk);
    await joinQueue(zk, '/orders/lock', 'first');
    await joinQueue(waiter.zk, '/orders/lock', 'second');

    await suite.test('the keyboard reaches everything in dark mode at 200 % zoom', async (t) => {
      // Zoom halves the size of a window in CSS pixels.
      const page = await openPage(t, url, {
        colorScheme: 'dark',
        viewport: { width: 640, height: 450 },
        deviceScaleFactor: 2,
      });
      const { keyboard } = page;
      await see(page, 'It is standalone');
      assert.equal(await page.getAttribute('html', 'data-theme'), 'dark');
      const screens = {
        l: 'Waiting for',
        c: 'digest:jobs',
        h: '/orders/routes',
        m: 'Free on the disk',
        o: 'Last events',
        t: 'clickhouse',
      };
      for (const [key, text] of Object.entries(screens)) {
        await keyboard.type(`g${key}`);
        await see(page, text);
        await checkPage(page);
        await checkFocus(page);
      }

      await keyboard.type('//orders/fl');
      await page.getByRole('option', { name: '/orders/flags' }).waitFor();
      await checkPage(page);
      await keyboard.press('ArrowDown');
      await keyboard.press('Enter');
      await see(page, 'gift-cards');
      await button(page, 'Allow changes').press('Enter');
      await page.getByRole('treegrid').press('ArrowRight');
      await keyboard.press('Enter');
      await see(page.getByRole('heading'), 'gift-cards');
      await keyboard.type('e{"on":true}');
      await see(page, 'Valid JSON');
      await checkPage(page);
      await keyboard.press('Control+Enter');
      await see(page.getByRole('figure'), '"on": true');
      await keyboard.press('Escape');
      await page.getByRole('heading', { name: '/orders/flags', exact: true }).waitFor();

      await keyboard.type('gc');
      await row(page, id).getByRole('link').press('ArrowDown');
      await keyboard.press('Enter');
      await see(page.getByRole('heading'), waiter.id);
      await keyboard.press('?');
      await button(page, 'Off').press('Enter');
      await checkPage(page);
      await keyboard.press('Escape');
      await page.getByRole('dialog').waitFor({ state: 'detached' });
      await keyboard.type('go');
      assert.match(await page.evaluate('location.hash'), /clients/);
    });

    await suite.test(
      'a Chinese browser gets Chinese, and the light colours have enough contrast',
      async (t) => {
        const page = await openPage(t, url, { locale: 'zh-CN', colorScheme: 'light' });
        const views = {
          'overview?table=true': '的峰值',
          'tree?path=/orders/config': '任何人：可以读取。',
          'tree?path=/orders/config&tab=stat': '数据修改次数',
          'tree?path=/orders/config&tab=acl': 'world:anyone',
          'tree?path=/orders&at=0x1': '当时不存在',
          'tree?path=/orders/secrets': '你无权读取',
          [`clients?session=${id}`]: '已持有',
          'clients?session=0x1': '未找到。',
        };
        for (const [route, text] of Object.entries(views)) {
          await visit(page, route);
          await see(page, text);
          await checkPage(page);
        }
        assert.equal(await page.getAttribute('html', 'lang'), 'zh-CN');
        await button(page, '切换浅色与深色').click();
        await button(page, '设置与快捷键').click();
        await button(page, 'English').click();
        await page.reload();
        await see(page, 'Read only');
        assert.equal(await page.getAttribute('html', 'data-theme'), 'dark');
      },
    );
  },
  { timeoutMs: 400_000 },
);

/** Presses Tab until an element is reached again. Each one must have an outline. */
async function checkFocus(page: Page): Promise<void> {
  await page.evaluate('window.reached = []');
  for (;;) {
    await page.keyboard.press('Tab');
    const result = await page.evaluate<string>(`{
      const focused = document.activeElement;
      const marked = document.getElementById(focused.getAttribute('aria-activedescendant')) ?? focused;
      // A field for a date has several stops.
      if (focused === document.body || focused === reached.at(-1)) 'next';
      else if (reached.includes(focused)) 'done';
      else if (getComputedStyle(marked).outlineStyle === 'none') focused.outerHTML;
      else reached.push(focused), 'next';
    }`);
    if (result === 'done') break;
    assert.equal(result, 'next');
  }
  // Leaves text fields, in which letters are not shortcuts.
  await page.getByRole('main').focus();
}
