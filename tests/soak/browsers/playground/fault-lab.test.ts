import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chosenSettings, EnsembleSimulation } from '@meerkat/simulator/browser';
import type { Locator, Page } from 'playwright-core';
import { experiments } from '#packages/playground/src/seeds/lab.ts';
import { checkPage } from '../../../support/accessibility.ts';
import { button, openPage, see } from '../../../support/browser.ts';
import { peerTest } from '../../../support/peers.ts';
import { openPlayground } from '../../../support/playground/playground.ts';

const oneAck = '#seed=1&plain&fault=commit-on-minority';

peerTest(
  'with one ack, the lab shows the broken promise and the COMMIT that broke it',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lab');
    await see(page, 'Can you guess which?');
    await checkPage(page);
    await page.getByRole('link', { name: 'Run: One ack is enough' }).click();
    await see(region(page, 'Broken promise'), 'committed transactions are durable on a quorum');
    await marks(page, 'History of zxid 1.1', /COMMIT.*This message breaks the promise/);
    assert.doesNotMatch(String(await region(page, 'History of zxid 1.1').textContent()), /ACK/);
    await checkPage(page);

    await t.test(
      'keys lead to the messages of the zxid, to roles and to the violation',
      async () => {
        await page.keyboard.press('Shift+Z');
        await marks(page, 'Messages', /PROPOSAL 1\.1/);
        await page.keyboard.press('Shift+R');
        await marks(page, 'Trace', /is following/);
        await page.keyboard.press('f');
        await marks(page, 'Trace', /Broken/);
      },
    );

    await t.test('a line of the trace selects its message, and the reverse', async () => {
      await region(page, 'Trace').getByText('is following').first().click();
      await marks(page, 'Messages', /UPTODATE/);
      await region(page, 'Messages').getByText('ACKEPOCH').first().click();
      await marks(page, 'Trace', /gets a (DIFF|SNAP)/);
    });

    await t.test('a link opens the same moment in the same language', async () => {
      await button(page, '中文').click();
      await button(page, '分享').click();
      const link = await page.getByLabel('链接', { exact: true }).inputValue();
      const other = await openPage(t, link, { viewport: { width: 360, height: 740 } });
      await see(other, '与原始运行一致');
      await marks(other, '轨迹', /is following/);
      await checkPage(other);
    });
  },
  { timeoutMs: 300_000 },
);

peerTest(
  'every experiment breaks the promise that it explains, also in Chinese',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lab&lang=zh');
    for (const { fault, title, promise, culprit } of experiments) {
      await page.getByRole('link', { name: `运行：${title.zh}` }).click();
      await see(page, '轨迹的哈希');
      const guide = String(await region(page, '指引').textContent());
      assert.ok(
        guide.includes(promise.zh),
        `${fault} needs another seed in seeds/lab.ts:\n${guide}`,
      );
      assert.equal(guide.includes('正是这条消息'), culprit !== undefined, guide);
      await page.getByRole('link', { name: '全部实验' }).click();
    }
  },
  { timeoutMs: 300_000 },
);

test('without their faults, the seeds of the experiments keep all promises', () => {
  for (const seed of new Set(experiments.map((experiment) => experiment.seed))) {
    assert.doesNotThrow(() => new EnsembleSimulation(seed, chosenSettings({ plain: true })).run());
  }
});

peerTest(
  'a link of another build gives a warning, and a saved run needs no simulation',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, `${oneAck}&hash=1-00000000&v=0.0.1`);
    await see(page.getByRole('alert'), /instead of 1-00000000.*Meerkat 0\.0\.1/);
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      button(page, 'Save').click(),
    ]);
    await page.getByRole('link', { name: 'All experiments' }).click();
    await page.evaluate('delete window.Worker');
    const chooser = page.locator('[type=file]');
    await chooser.setInputFiles({
      name: 'a.gz',
      mimeType: 'application/gzip',
      buffer: Buffer.from('a'),
    });
    await see(page.getByRole('alert'), 'Cannot open a.gz');
    await chooser.setInputFiles(await download.path());
    await marks(page, 'Messages', /COMMIT 1\.1/);
  },
);

peerTest('a link that cannot run says why', ['chromium'], async (t) => {
  const page = await openPlayground(t, '#seed=seven');
  await see(page.getByRole('alert'), 'This link is damaged');
  await page.goto(new URL('#seed=1&recipe=soup', page.url()).href);
  await see(page.getByRole('alert'), 'soup, expected one of mutex');
  await page.goto(new URL('#seed=1&fault=diff-one-short', page.url()).href);
  await see(page.getByRole('alert'), 'npm run simulate -- --seed 1 --fault diff-one-short --open');
});

function region(page: Page, name: string): Locator {
  return page.getByRole('region', { name, exact: true });
}

/** Waits until the marked row of a region has a text. */
function marks(page: Page, name: string, hasText: RegExp): Promise<void> {
  return region(page, name).locator('[aria-current=true]', { hasText }).waitFor();
}
