import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { startAdminServer } from '../../../support/admin/admin-servers.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { signIn } from '../../../support/console/console-page.ts';
import { connectFrom } from '../../../support/console/sample-data.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest('the console works on a phone', ['chromium'], async (suite) => {
  const user = 'CN=admin,OU=Platform,O=Example';
  const digest = createHash('sha1').update(`${user}:secret`).digest('base64');
  const { server, url } = await startAdminServer({
    'DigestAuthenticationProvider.superDigest': `${user}:${digest}`,
    maxSessionTimeout: 60_000,
  });
  suite.after(() => server.stop());
  const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'deploy');
  await zk.create('/billing');
  await zk.close();
  const openedMs = Date.now();
  const viewport = { width: 390, height: 800 };
  const page = await openPage(suite, `${url}/ui/#/changes?to=1000`, { viewport });

  await suite.test("the last minute is that of the server's clock", async () => {
    await page.clock.setFixedTime(openedMs + 86_400_000);
    await page.reload();
    await see(page.getByRole('banner'), 'live');
    await see(page, 'Nothing matches.');
    await button(page, 'Last minute').click();
    await row(page, '/billing').waitFor();
    const minuteEndMs = Number(/from=(\d+)$/.exec(page.url())?.[1]) + 60_000;
    assert.ok(openedMs <= minuteEndMs && minuteEndMs <= Date.now(), page.url());
  });

  await suite.test('a long name of a user adds no row to the header', async () => {
    const height = async () => (await page.getByRole('banner').boundingBox())?.height;
    const before = await height();
    await signIn(page, user, 'secret');
    await button(page, 'Allow changes').waitFor();
    assert.equal(await height(), before);
    await button(page, 'Allow changes').click();
    await button(page, 'End now').waitFor();
    assert.equal(await height(), before);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), viewport.width);
  });

  await suite.test('the header of a wider window keeps one row, too', async () => {
    for (const width of [870, 1024, 1210, 1360]) {
      await page.setViewportSize({ width, height: 800 });
      const [brand, end, tools] = await Promise.all(
        [page.locator('.brand'), button(page, 'End now'), page.locator('.tools')].map((each) =>
          each.boundingBox(),
        ),
      );
      assert.ok(brand && end && tools);
      assert.ok(tools.y < brand.y + brand.height && end.x + end.width <= tools.x, String(width));
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
    }
    await page.setViewportSize(viewport);
  });

  await suite.test('the names of the screens do not touch', async () => {
    const gaps = await page.evaluate<number[]>(`
      [...document.querySelectorAll('.tab-line .tabs a')]
        .map((link) => {
          const range = new Range();
          range.selectNodeContents(link);
          return range.getBoundingClientRect();
        })
        .flatMap((box, i, boxes) => (i === 0 ? [] : box.left - boxes[i - 1].right))`);
    assert.equal(gaps.length, 6);
    assert.ok(Math.min(...gaps) >= 8, String(gaps));
  });
});
