// Measures the playground in Chromium: its start, and its frames with seven members.
import { setTimeout as delay } from 'node:timers/promises';
import { startPlaygroundServer } from '#packages/cli/dist/playground/playground-server.js';
import { buildPlaygroundWhenNeeded } from '../tools/set-up.mjs';
import { measureInBrowser } from './browser.mjs';

/** @import { Browser, Page } from 'playwright-core' */
/** @import { Result } from './browser.mjs' */

/**
 * An event of Chromium's trace. `ts` is its start and `tdur` its processor time, in microseconds.
 * @typedef {{ name: string, pid: number, tid: number, ts: number, tdur?: number }} TraceEvent
 */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function playground({ seconds }) {
  buildPlaygroundWhenNeeded();
  const server = await startPlaygroundServer();
  try {
    await measureInBrowser('The playground in Chromium', async (page, browser) => [
      ...(await measureStart(page, server.url)),
      ...(await measureFrames(page, browser, seconds)),
    ]);
  } finally {
    await server.close();
  }
}

const leader = '[data-node][data-state=leading]';

/**
 * @param {Page} page
 * @param {string} url
 * @returns {Promise<Result[]>}
 */
async function measureStart(page, url) {
  /** The time since the navigation. @param {string} selector @returns {Promise<number>} */
  const timeOf = (selector) =>
    page.evaluate(`(async () => {
      while (!document.querySelector('${selector}')) await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
      return performance.now();
    })()`);
  await page.goto(url, { waitUntil: 'commit' });
  return [
    ['first visit, until the members are drawn', await timeOf('[data-node]'), 1000],
    ['first visit, until one of them leads', await timeOf(leader), 2000],
  ];
}

/**
 * @param {Page} page
 * @param {Browser} browser
 * @param {number} seconds
 * @returns {Promise<Result[]>}
 */
async function measureFrames(page, browser, seconds) {
  await page.evaluate("location.hash = 'voters=7'");
  await page.locator('[data-node][data-state=following]').nth(5).waitFor();
  await page.evaluate(`(function mark() {
    performance.mark('frame');
    requestAnimationFrame(mark);
  })()`);
  const measure = async () => {
    await browser.startTracing(page, { categories: ['toplevel', 'blink.user_timing'] });
    await delay(seconds * 1000);
    const trace = /** @type {{ traceEvents: TraceEvent[] }} */ (
      JSON.parse(String(await browser.stopTracing()))
    );
    const times = frameTimesMs(trace.traceEvents).sort((a, b) => a - b);
    return times[Math.floor(times.length * 0.95)] ?? Number.NaN;
  };
  const command = page.getByLabel('Command', { exact: true });
  // At the automatic speed, a write takes several seconds.
  for (let count = 0; count < seconds / 2; count++) {
    await command.fill('create -s /job- data');
    await command.press('Enter');
  }
  const writesMs = await measure();
  await page.locator(leader).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click();
  return [
    ['frame with 7 members, writes, p95', writesMs, 8],
    ['frame with 7 members, election, p95', await measure(), 8],
  ];
}

/**
 * The processor time of the page's main thread from each frame to the next: scripts, style, layout
 * and paint. The worker and the rasteriser have other threads.
 * @param {TraceEvent[]} events
 */
function frameTimesMs(events) {
  const main = events.find(({ name }) => name === 'frame');
  const own = events.filter(({ pid, tid }) => pid === main?.pid && tid === main.tid);
  const times = [];
  let busyUs = 0;
  for (const { name, tdur = 0 } of own.sort((a, b) => a.ts - b.ts)) {
    if (name === 'ThreadControllerImpl::RunTask') busyUs += tdur;
    if (name !== 'frame') continue;
    times.push(busyUs / 1000);
    busyUs = 0;
  }
  if (!times.some((ms) => ms > 0)) throw new Error('Cannot measure frames: the trace has no tasks');
  return times.slice(1);
}
