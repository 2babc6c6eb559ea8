import { connect } from '@meerkat/client';
import { freePort } from '../tests/dist/harness/ports.js';
import { adminKeys } from '../tests/dist/support/admin/admin-servers.js';
import { measureInBrowser } from './browser.mjs';
import { withEnsemble } from './servers.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

/** @import { Page } from 'playwright-core' */
/** @import { Result } from './browser.mjs' */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function webConsole(settings) {
  await measureInBrowser('The console of a follower in Chromium', async (page) => {
    const ports = [await freePort(), await freePort(), await freePort()];
    const configOf = (/** @type {number} */ id) => adminKeys(ports[id - 1] ?? 0);
    return withEnsemble(settings.data, { configOf }, async (ensemble) => {
      const url = `http://127.0.0.1:${ports[(await ensemble.follower()).id - 1]}`;
      return measure(page, url, await ensemble.leader());
    });
  });
}

/**
 * @param {Page} page
 * @param {string} url
 * @param {ServerProcess} leader
 * @returns {Promise<Result[]>}
 */
async function measure(page, url, leader) {
  /** The time from `act` until the page matches. @param {RegExp} text @param {() => unknown} act */
  const timeUntil = async (text, act) => {
    const startMs = performance.now();
    await act();
    await page.evaluate(`(async () => {
      while (!${text}.test(document.body.textContent)) await new Promise(requestAnimationFrame);
    })()`);
    return performance.now() - startMs;
  };
  const open = (/** @type {string} */ route) => () => page.evaluate(`location.hash = '/${route}'`);
  const startMs = await timeUntil(/members serve/, () => page.goto(url));
  await createTasks(leader.connectString);
  await timeUntil(/tasks100,000/, open('tree'));
  const firstRowsMs = await timeUntil(/task-100000/, open('tree?path=/tasks'));
  const lastRowMs = await timeUntil(/task-199999/, () => page.keyboard.press('End'));
  const frameMs = Number(await page.evaluate(longestFrame));
  await timeUntil(/members serve.*Last events/, open('overview'));
  const electionMs = await timeUntil(/2 of 3 members serve.*was lost; \S+ leads/, () =>
    leader.signal('SIGKILL'),
  );
  return [
    ['first visit, until the overview', startMs, 1000],
    ['first rows of 100,000 children', firstRowsMs, 300],
    ['End, until the last name', lastRowMs, 1000],
    ['longest of 300 frames of scrolling', frameMs, 50],
    ['kill -9, until new leader and event', electionMs, 3000],
  ];
}

/** Scrolls by 20 rows in each frame. */
const longestFrame = `(async () => {
  const frame = () => new Promise(requestAnimationFrame);
  const times = [await frame()];
  while (times.length <= 300) {
    document.querySelector('[role=treegrid]').scrollTop -= 600;
    times.push(await frame());
  }
  return Math.max(...times.slice(1).map((time, index) => time - times[index]));
})()`;

/** Creates 100,000 children. @param {string} address */
async function createTasks(address) {
  const zk = await connect(address);
  await zk.create('/tasks');
  for (let first = 100_000; first < 200_000; first += 1000) {
    await zk.multi(
      Array.from({ length: 1000 }, (_, n) => ({
        op: 'create',
        path: `/tasks/task-${first + n}`,
      })),
    );
  }
  await zk.close();
}
