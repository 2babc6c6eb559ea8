import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { course } from '#packages/playground/src/lessons/course/course.ts';
import { checkPage } from '../../../support/accessibility.ts';
import { button, see } from '../../../support/browser.ts';
import { peerTest } from '../../../support/peers.ts';
import { openPlayground } from '../../../support/playground/playground.ts';
import { card, settled, step } from '../../../support/playground/stage.ts';

for (const language of ['en', 'zh'] as const) {
  peerTest(
    `one button leads through all lessons to the fault lab (${language})`,
    ['chromium'],
    async (t) => {
      const page = await openPlayground(t, `#lesson=1&lang=${language}`);
      for (const { title, load } of course) {
        const { steps, insight } = await load();
        await see(page.locator('.lesson h1'), title[language]);
        await solveTo(page, steps.length);
        await see(page.locator('.lesson-insight'), insight[language]);
        await mainButton(page).click();
      }
      await page.waitForURL(/#lab/);
    },
    { timeoutMs: 300_000 },
  );
}

peerTest('a reload keeps the progress of a lesson', ['chromium'], async (t) => {
  const page = await openPlayground(t, '#lesson=1');
  await solveTo(page, 2);
  await page.reload();
  await untilDone(page, 2);
  await button(page, 'Start again').click();
  await untilDone(page, 0);
});

peerTest(
  'time runs after an action, stops at the end of the step, and can be undone',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lesson=7', { reducedMotion: 'no-preference' });
    await page.getByLabel('Command', { exact: true }).fill('set /x mine');
    await page.keyboard.press('Enter');
    await untilDone(page, 1);
    await step(page);
    await untilDone(page, 2);
    await button(page, 'Continue').click();
    await untilDone(page, 3);
    await see(page, 'only on disk');
    await button(page, 'Undo').click();
    await untilDone(page, 2);
  },
);

peerTest(
  'a paused holder loses the lock to the next client, and its token is refused',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lesson=11');
    await solveTo(page, 4);
    await see(card(page, 'bob'), 'lock, token 1.6');
    await see(card(page, 'carol'), 'lock, token 1.8');
    await solveTo(page, 5);
    await see(card(page, 'bob'), 'token 1.6 refused');
  },
);

peerTest(
  'a member that missed 5,000 writes passes four phases and gets the tree by SNAP',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lesson=8');
    await solveTo(page, 5);
    await holdPlayback(page);
    await pressAll(card(page, 'zk1'), 'Start');
    const phases = new Set<string | null>();
    for (let count = 0; count < 40 && !phases.has('broadcast'); count++) {
      await step(page);
      phases.add(await card(page, 'zk1').locator('.phases').textContent());
    }
    assert.deepEqual([...phases], ['election', 'discovery', 'sync', 'broadcast']);
    await see(card(page, 'zk1'), 'SNAP');
    const data = page.getByRole('region', { name: 'Data' });
    await button(data, 'Tree').click();
    for (const label of ['zk1', 'zk3']) {
      await data.getByRole('combobox').selectOption({ label });
      await see(data, '5005');
    }
  },
);

peerTest(
  'lesson 6 can be finished with the keyboard alone, and is all in Chinese',
  ['chromium'],
  async (t) => {
    const page = await openPlayground(t, '#lesson=6', { locale: 'zh-CN' });
    await untilDone(page, 0);
    await holdPlayback(page);
    const continueTo = async (doneCount: number) => {
      // The button has this name only if the keyboard has taken all actions of the step.
      await pressAll(button(page.locator('.lesson'), '继续'));
      await untilDone(page, doneCount);
      assert.deepEqual(await englishWords(page), []);
    };
    await pressAll(card(page, 'zk5'), 'zk4', '切断');
    await continueTo(1);
    await tabTo(page.getByLabel('命令', { exact: true }));
    await page.keyboard.type('set /x 2\n');
    await continueTo(2);
    await pressAll(card(page, 'zk5'), '终止');
    await continueTo(3);
    await continueTo(4);
    await pressAll(card(page, 'zk2'), '终止');
    await pressAll(card(page, 'zk3'), '终止');
    await continueTo(5);
    await pressAll(card(page, 'zk4'), 'zk5', '修复');
    await pressAll(card(page, 'zk5'), '启动');
    await continueTo(6);
    await continueTo(7);
    await pressAll(page.locator('.lesson summary'));
    await see(page, '另外两个再比 myid');
    await checkPage(page);
  },
);

function mainButton(page: Page): Locator {
  return page.locator('.lesson-controls .primary');
}

/** With reduced motion, the main button jumps to the end of a step. */
async function solveTo(page: Page, number: number): Promise<void> {
  await mainButton(page).focus();
  for (let count = await page.locator('.lesson-steps .ok').count(); count < number; count++) {
    await page.keyboard.press('Enter');
    await untilDone(page, count + 1);
  }
}

/** Waits until the playback has stopped with exactly `count` finished steps. */
async function untilDone(page: Page, count: number): Promise<void> {
  await page
    .locator('.lesson-progress')
    .getByText(new RegExp(`^\\D*${count}\\D`))
    .waitFor();
  await settled(page);
}

/** Withholds frames, so that the times of actions do not depend on the speed of the machine. */
async function holdPlayback(page: Page): Promise<void> {
  await page.evaluate('void (window.requestAnimationFrame = () => 0)');
}

/** Presses a control, then the items of the menus that it opens, with Tab and Enter. */
async function pressAll(control: Locator, ...items: string[]): Promise<void> {
  const page = control.page();
  for (const target of [control, ...items.map((item) => button(page.getByRole('dialog'), item))]) {
    await tabTo(target);
    await page.keyboard.press('Enter');
  }
}

/** The tests do not have the types of the DOM. */
interface DomNode {
  readonly ownerDocument: { readonly activeElement: DomNode };
  readonly DOCUMENT_POSITION_FOLLOWING: number;
  compareDocumentPosition(other: DomNode): number;
}

async function tabTo(target: Locator): Promise<void> {
  const element = await target.elementHandle();
  for (let count = 0; count < 100; count++) {
    const key = await element?.evaluate((node: DomNode) => {
      const order = node.compareDocumentPosition(node.ownerDocument.activeElement);
      if (order === 0) return null;
      return order & node.DOCUMENT_POSITION_FOLLOWING ? 'Shift+Tab' : 'Tab';
    });
    if (!key) return;
    await target.page().keyboard.press(key);
  }
  assert.fail(`Tab does not reach ${target.toString()}`);
}

/** The words in texts and accessible names, except for those of ZooKeeper and its shell. */
async function englishWords(page: Page): Promise<string[]> {
  const text = await page.evaluate<string>(`[
    document.body.innerText,
    ...[...document.querySelectorAll('body *')].flatMap((node) => [node.ariaLabel, node.title, node.placeholder]),
  ].join(' ')`);
  return [...new Set(text.match(/[a-z]{2,}/gi))].filter((word) => !ownWords.has(word));
}

const ownWords = new Set(
  [
    'Meerkat ZooKeeper Java English zk zkCli Leader Follower epoch zxid myid Stat',
    'VOTE FOLLOWERINFO LEADERINFO ACKEPOCH DIFF SNAP NEWLEADER UPTODATE',
    'REQUEST PROPOSAL ACK COMMIT REVALIDATE',
    'createSession create setData set ls Created ensemble CONNECTING CONNECTED',
    'WATCHER WatchedEvent state SyncConnected Disconnected type None path null electionHoldMs',
  ].flatMap((line) => line.split(' ')),
);
