/** Operates the stage and the timeline of a paused playground in English. */
import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { button } from '../browser.ts';

/** The card of a member or a client. */
export function card(page: Page, name: string): Locator {
  return page.locator(`[data-node="${name}"]`);
}

/** Waits until the playback is paused and has finished all orders. */
export function settled(page: Page): Promise<void> {
  return page.locator('.clock[aria-busy="false"]').waitFor();
}

/** Clicks `opener`, then the items of the menus that it opens. */
export async function choose(opener: Locator, ...items: string[]): Promise<void> {
  const page = opener.page();
  await opener.click();
  for (const item of items) await button(page.getByRole('dialog'), item).press('Enter');
  await settled(page);
}

/** Steps to the next or the previous event. */
export async function step(page: Page, direction: 'Next' | 'Previous' = 'Next'): Promise<void> {
  await button(page.locator('.transport'), `${direction} event`).press('Enter');
  await settled(page);
}

/**
 * Steps until `wanted` exists. Unlike playing, this does not depend on the speed of the machine.
 */
export async function stepUntil(wanted: Locator): Promise<void> {
  const page = wanted.page();
  await page.locator('.transport button').first().focus();
  for (let steps = 0; (await wanted.count()) === 0; steps++) {
    if (steps === 200)
      assert.fail(`never saw ${wanted.toString()} in:\n${await page.textContent('main')}`);
    await page.keyboard.press('.');
    await settled(page);
  }
}

/** Enters a line in the shell. */
export async function enter(page: Page, line: string): Promise<void> {
  await page.getByLabel('Command', { exact: true }).fill(line);
  await page.keyboard.press('Enter');
  await settled(page);
}

/** The texts of the cards, of the messages in flight and of the clock. */
export function picture(page: Page): Promise<string[]> {
  return page.locator('.node, .flight, .clock').allTextContents();
}

/** Waits until places are final: a font can resize the stage, which follows two frames later. */
export async function laidOut(page: Page): Promise<void> {
  await settled(page);
  await page.evaluate(`document.fonts.ready.then(async () => {
    for (let frames = 0; frames < 3; frames++) await new Promise((next) => requestAnimationFrame(next));
  })`);
}

/** The point in the window halfway between two cards. */
export async function pointBetween(page: Page, a: string, b: string): Promise<[number, number]> {
  await laidOut(page);
  const first = await card(page, a).boundingBox();
  const second = await card(page, b).boundingBox();
  assert.ok(first && second);
  return [(first.x + second.x + first.width) / 2, (first.y + second.y + first.height) / 2];
}
