/**
 * Makes the moving picture of an election in the README: `npm run screenshots:playground`. It needs
 * Chromium, and img2webp from Debian's package webp.
 */
import { join } from 'node:path';
import { test } from 'node:test';
import { button, see } from '../support/browser.ts';
import { runProgramOk } from '../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { openPlayground } from '../support/playground/playground.ts';
import { card, settled, stepUntil } from '../support/playground/stage.ts';

const killMs = 400;

test('the playground shows how five members replace their leader', async (t) => {
  const page = await openPlayground(t, `#voters=5&t=${killMs}`, {
    viewport: { width: 1280, height: 860 },
    reducedMotion: 'no-preference',
  });
  const folder = temporaryDirectory('frames');
  const frames: string[] = [];
  await settled(page);
  // Without the top bar and the guide.
  const { x = 0, y = 0 } = (await page.locator('.workbench-centre').boundingBox()) ?? {};
  const photograph = async (durationMs: number) => {
    const path = join(folder, `${frames.length}.png`);
    await page.screenshot({ path, clip: { x, y, width: 1280 - x, height: 860 - y } });
    frames.push('-d', String(durationMs), path);
  };

  await photograph(1000);
  await card(page, 'zk5').click();
  await button(page, 'Kill').hover();
  await photograph(1200);
  await button(page, 'Kill').click();
  await page.mouse.move(0, 0);
  await settled(page);
  await stepUntil(page.locator('[data-node][data-state=leading]'));
  await stepUntil(page.locator('[data-node][data-state=following]').nth(2));

  // Each frame is a moment of the recording, so the speed of this machine has no effect.
  const slider = page.getByRole('slider');
  const endMs = Number(await slider.inputValue());
  for (let timeMs = killMs + 1; timeMs <= endMs;) {
    await slider.fill(String(timeMs));
    await slider.blur();
    await settled(page);
    await photograph(70);
    timeMs += (await page.locator('.flight').count()) > 0 ? 1 : 5;
  }
  await button(page, 'Play').click();
  await see(card(page, 'zkCli'), /^Connected/);
  await page.keyboard.press('k');
  await settled(page);
  await photograph(2500);
  const file = join(repositoryRoot, 'docs/images/playground-election.webp');
  await runProgramOk('img2webp', ['-kmax', '0', ...frames, '-o', file]);
});
