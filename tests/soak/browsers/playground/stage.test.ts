import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { checkPage } from '../../../support/accessibility.ts';
import { button, openPage, see } from '../../../support/browser.ts';
import { peerTest } from '../../../support/peers.ts';
import { openPlayground } from '../../../support/playground/playground.ts';
import {
  card,
  choose,
  enter,
  laidOut,
  picture,
  pointBetween,
  settled,
  step,
  stepUntil,
} from '../../../support/playground/stage.ts';

// A link with a time opens paused. After a second, the last member leads and zkCli uses zk1.
const three = '#t=1000';
const five = '#voters=5&t=1000';

peerTest('a killed leader is replaced by votes with reasons', ['chromium'], async (t) => {
  const page = await openPlayground(t, three);
  await choose(card(page, 'zk3'), 'Kill');
  await stepUntil(card(page, 'zk1').getByText('for zk2: higher myid'));
  await see(page.locator('.caption'), 'the same epoch and zxid, so the higher myid wins');
  await see(page.locator('.flights'), 'vote zk2');
  await see(card(page, 'zkCli'), 'Disconnected');
  await checkPage(page);
  await stepUntil(card(page, 'zkCli').getByText('Connected to'));
  await see(page, 'zk2 leads in epoch 2');
  await see(card(page, 'zkCli'), 'Session alive');
  // A new session would be a transaction of epoch 2.
  assert.deepEqual(await zxids(page), ['1.1', '1.1', '1.1']);
  assert.deepEqual(await page.locator('[aria-live] p').allTextContents(), [
    'zk1: Follower',
    'zk2: Leader',
    'zk3: Down',
  ]);
});

peerTest('each step of a write shows one kind of message', ['chromium'], async (t) => {
  const page = await openPlayground(t, three);
  await enter(page, 'create /a x');
  await stepUntil(page.locator('.flights').getByText('create'));
  const seen: string[] = [];
  for (let count = 0; count < 5; count++) {
    await step(page);
    const labels = await page.locator('.flight').allTextContents();
    const hollow = await card(page, 'zk1').locator('.entry:not(.solid)').allTextContents();
    seen.push([...labels, ...hollow].join(' '));
  }
  assert.deepEqual(seen, [
    'REQUEST',
    'PROPOSAL PROPOSAL',
    'ACK ACK 1.2',
    'COMMIT COMMIT 1.2',
    'reply',
  ]);
});

peerTest('another future leaves the old one selectable', ['chromium'], async (t) => {
  const page = await openPlayground(t, five);
  await choose(card(page, 'zk5'), 'Kill');
  await stepUntil(page.getByText('zk4 leads in epoch 2'));
  const first = await page.locator('.member').allTextContents();
  for (let count = 0; count < 5; count++) await step(page, 'Previous');
  await see(page, 'No leader');
  await choose(button(page, 'Continue from here'));
  await choose(card(page, 'zk4'), 'Kill');
  await stepUntil(page.getByText('zk3 leads in epoch'));
  await choose(button(page, 'Future 1'));
  assert.deepEqual(await page.locator('.member').allTextContents(), first);
  await choose(button(page, 'Future 2'));
  await see(page, 'zk3 leads in epoch');
  await page.getByRole('slider').fill('500');
  await see(page, 'zk5 leads in epoch 1');
});

peerTest('two members behind a drawn line refuse writes', ['chromium'], async (t) => {
  const page = await openPlayground(t, five);
  const shell = page.getByRole('region', { name: 'Shell' });
  await page.mouse.move(...(await pointBetween(page, 'zk5', 'zk1')));
  await page.mouse.down();
  await page.mouse.move(...(await pointBetween(page, 'zk2', 'zk3')));
  await page.mouse.up();
  await see(page, 'split 2 | 3');
  await enter(page, 'create /refused x');
  await stepUntil(shell.getByText('ConnectionLoss'));
  await stepUntil(page.locator('[data-state="looking"]').nth(1));
  assert.deepEqual(await zxids(page), Array(5).fill('1.1'));

  await choose(button(page, 'Heal all'));
  await stepUntil(page.locator('[data-state="following"]').nth(3));
  await stepUntil(card(page, 'zkCli').getByText('Connected to'));
  await enter(page, 'create /accepted x');
  await stepUntil(shell.getByText('Created /accepted'));
  // ConnectionLoss leaves the outcome open: the healed link has delivered the first write too.
  assert.deepEqual(await zxids(page), Array(5).fill('1.3'));
});

peerTest('a link after ten actions opens the same moment', ['chromium'], async (t) => {
  const page = await openPlayground(t, five);
  await enter(page, 'create /shared 你好');
  await stepUntil(page.getByText('Created /shared'));
  await page.mouse.click(...(await pointBetween(page, 'zk5', 'zk2')));
  await choose(button(page.getByRole('dialog'), 'Slow down'));
  const actions = [
    ['zk3', 'zk4', 'Cut'],
    ['zk2', 'Pause'],
    ['zkCli', 'Write'],
    ['zk4', 'Power cut'],
    ['zk2', 'Resume'],
    ['zk4', 'Start'],
    ['zk3', 'Fill disk'],
  ] as const;
  for (const [name, ...items] of actions) {
    await choose(card(page, name), ...items);
    await step(page);
  }
  await choose(button(page, 'Add'), 'Lock');
  await step(page);
  assert.equal(await page.locator('[data-mark]').count(), 10);
  await button(page, '中文').click();
  await button(page, '分享').click();
  const link = await page.getByLabel('链接').inputValue();

  const other = await openPage(t, link);
  await settled(other);
  assert.equal(await other.getAttribute('html', 'lang'), 'zh-CN');
  assert.deepEqual(await picture(other), await picture(page));

  await other.goto(link.replace(/v=[^&]+/, 'v=0.0.1'));
  await see(other, '这个链接来自版本 0.0.1');
  await other.goto(link.replace('voters=5', 'voters=99'));
  await see(other, '链接已损坏或不完整');
});

peerTest(
  'the keyboard splits seven members in a dark window of 360 px',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#voters=6&observers=1&t=1000', {
      colorScheme: 'dark',
      viewport: { width: 360, height: 740 },
    });
    const press = async (...keys: string[]) => {
      for (const key of keys) await page.keyboard.press(key);
    };
    await button(page, 'Partition').focus();
    await press('Enter', 'Space', 'ArrowDown', 'Space', 'ArrowUp', 'ArrowUp', 'Enter');
    await see(page, 'split 2 | 5');
    await press('Tab', 'Tab', 'Enter');
    await page.getByRole('dialog', { name: 'zk1' }).waitFor();
    await checkPage(page);
    await press('Escape');
    await card(page, 'zk1').and(page.locator(':focus')).waitFor();
    await checkPage(page);
  },
);

peerTest('labels move unless the user prefers reduced motion', ['chromium'], async (t) => {
  const page = await openPlayground(t, three);
  const placeAt = async (timeMs: number) => {
    await laidOut(page);
    await page.getByRole('slider').fill(String(timeMs));
    await settled(page);
    return page.locator('.flight').first().getAttribute('style');
  };
  // The PROPOSAL for the session of zkCli travels from 240 to 250 ms.
  assert.equal(await placeAt(242), await placeAt(248));
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  assert.notEqual(await placeAt(242), await placeAt(248));
});

peerTest('a link can name a moment of the first election', ['chromium'], async (t) => {
  const page = await openPlayground(t, '#t=25');
  await see(page.getByRole('timer'), '0.025 s');
  await see(page, 'No leader');
});

peerTest('a full recording offers to start again', ['chromium'], async (t) => {
  const page = await openPlayground(t, '#voters=7&t=3600000');
  await see(page.getByRole('alert'), 'The recording is full');
  await button(page.getByRole('alert'), 'Start again').click();
  await page.getByRole('alert').waitFor({ state: 'detached' });
  await see(page, 'zk7 leads in epoch 1');
});

function zxids(page: Page): Promise<string[]> {
  return page.locator('.node-zxid').allTextContents();
}
