import assert from 'node:assert/strict';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { electLeaders } from '../../support/admin/application-trees.ts';
import { openPage, row, see } from '../../support/browser.ts';
import { visit } from '../../support/console/console-page.ts';
import { connectFrom } from '../../support/console/sample-data.ts';
import { peerTest } from '../../support/peers.ts';

peerTest('the console makes the data of clients readable', ['chromium'], async (suite) => {
  const { server, url } = await startAdminServer({ maxSessionTimeout: 60_000 });
  suite.after(() => server.stop());
  await electLeaders(suite, server.connectString, '');
  const page = await openPage(suite, `${url}/ui/#/locks`);

  await suite.test('a leader has its title and name, and its binary value has fields', async () => {
    await see(row(page, 'Kafka controller'), 'broker 1');
    await visit(page, 'tree?path=/hbase/master');
    await see(page, '"2": 14210');
  });

  await suite.test('no name or value changes the direction of text', async () => {
    const { zk } = await connectFrom(suite, server.connectString, '127.0.0.1', 'eve\u202e');
    const path = await zk.create('/a\u2067b', 'c\u202ed');
    for (const [route, text] of [
      ['clients', 'eve\\u202e'],
      ['changes', '/a\\u2067b'],
      [`tree?path=${encodeURIComponent(path)}`, 'c\\u202ed'],
    ] as const) {
      await visit(page, route);
      await see(page, text);
      const titles = "[...document.querySelectorAll('[title]')].map((each) => each.title)";
      const shown = await page.evaluate<string>(`document.body.innerText + ${titles}`);
      assert.doesNotMatch(shown, /\p{Bidi_Control}/u, route);
    }
    await zk.close();
  });
});
