import assert from 'node:assert/strict';
import { checkPage } from '../../../support/accessibility.ts';
import { button, see } from '../../../support/browser.ts';
import { peerTest } from '../../../support/peers.ts';
import { openPlayground } from '../../../support/playground/playground.ts';

const statOutput =
  /\[zk: zk1:2181\(CONNECTED\) 0\] create -e \/a x\nCreated \/a\n\[zk: zk1:2181\(CONNECTED\) 1\] stat \/a\ncZxid = 0x100000002\nctime = (\w{3} \w{3} \d\d \d\d:\d\d:\d\d UTC \d{4})\nmZxid = 0x100000002\nmtime = \1\npZxid = 0x100000002\ncversion = 0\ndataVersion = 0\naclVersion = 0\nephemeralOwner = (0x[1-9a-f][\da-f]+)\ndataLength = 1\nnumChildren = 0\n$/;

peerTest(
  'the panels follow an ephemeral znode from the shell to its end',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#t=1000', { timezoneId: 'UTC' });
    const region = (name: string) => page.getByRole('region', { name, exact: true });
    const [messages, data, shell] = [region('Messages'), region('Data'), region('Shell')];
    const command = shell.getByLabel('Command');
    const type = async (line: string) => {
      await command.fill(line);
      await command.press('Enter');
    };
    await page.getByLabel('Speed').selectOption('1');

    // The shell and the tree.
    await type('create -e /a x');
    await shell.getByPlaceholder('Press Play or Next event').waitFor();
    await button(page, 'Play').click();
    const znode = data.getByTitle('/a', { exact: true });
    await see(znode, 'ephemeral');
    await type('stat /a');
    await see(shell, 'numChildren');
    const output = String(await shell.getByLabel('Output').textContent());
    const owner = statOutput.exec(output)?.[2] ?? assert.fail(output);
    await command.press('ArrowUp');
    assert.equal(await command.inputValue(), 'stat /a');
    await command.fill('ls /z');
    await command.press('Tab');
    assert.equal(await command.inputValue(), 'ls /zookeeper');

    // The other tabs.
    await button(data, 'Sessions').click();
    await see(data.getByRole('listitem').filter({ hasText: owner }), '/a');
    await button(data, 'Log').click();
    await see(data.getByRole('row', { name: '1.2 create' }), 'applied');
    await button(data, 'Tree').click();
    await znode.click();
    await type('set /a y');
    await see(data, '1.2 → 1.3');
    const changed = await data.locator('.changed td:first-child').allTextContents();
    assert.deepEqual(
      changed.filter((name) => name !== 'mtime'),
      ['version', 'mzxid'],
    );

    // A selected message pauses the world.
    await messages.getByRole('searchbox').fill('proposal zk2 1.2');
    assert.equal(await messages.locator('tbody tr').count(), 1);
    await messages.getByRole('figure').press('ArrowUp');
    await see(messages, 'zk3 proposes change 1.2');
    await checkPage(page);

    await button(data, 'Tree').click();
    await page.locator('[data-node=zkCli]').click();
    await page.getByRole('dialog').getByRole('button', { name: /^Kill/ }).click();
    await shell.getByPlaceholder('Down').waitFor();
    assert.ok(await znode.isVisible(), 'the znode lasts as long as the session');
    await page.getByLabel('Speed').selectOption('20');
    await button(page, 'Play').click();
    await znode.waitFor({ state: 'detached' });
    await see(data, '/zookeeper');
  },
);
