// Measures the web console in Chromium: its start, a long child list, and a change of the leader.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@meerkat/client';
import { measureInBrowser } from './browser.mjs';
import { freePorts } from './ensembles.mjs';
import { ServerProcess, withDirectory } from './servers.mjs';

/** @import { Page } from 'playwright-core' */
/** @import { Result } from './browser.mjs' */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function webConsole(settings) {
  await measureInBrowser('The console of a follower in Chromium', (page) =>
    withDirectory(settings.data, async (directory) => {
      const members = await startMembers(directory);
      try {
        for (const { server } of members) await (await connect(server.address)).close();
        const states = await Promise.all(
          members.map(({ server }) => server.monitoredText('zk_server_state')),
        );
        const [leader, follower] = ['leader', 'follower'].map(
          (state) => members[states.indexOf(state)],
        );
        if (!leader || !follower)
          throw new Error(`Cannot measure: the states are ${states.join()}`);
        return await measure(page, follower.url, leader.server);
      } finally {
        for (const { server } of members) await server.stop();
      }
    }),
  );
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
  await createTasks(leader.address);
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

/** Starts three members, each with an admin port. @param {string} directory */
async function startMembers(directory) {
  const ports = await freePorts(12);
  /** @type {Record<string, string | number>} */
  const shared = {
    initLimit: 10,
    syncLimit: 5,
    'admin.enableServer': 'true',
    'admin.serverAddress': '127.0.0.1',
  };
  for (const n of [0, 1, 2])
    shared[`server.${n + 1}`] = `127.0.0.1:${ports[n + 3]}:${ports[n + 6]};127.0.0.1:${ports[n]}`;
  return ports.slice(9).map((adminPort, n) => {
    const dataDirectory = join(directory, String(n + 1));
    mkdirSync(dataDirectory);
    writeFileSync(join(dataDirectory, 'myid'), String(n + 1));
    const config = { ...shared, 'admin.serverPort': adminPort };
    const server = new ServerProcess({ target: 'meerkat', dataDirectory, config }, ports[n] ?? 0);
    return { server, url: `http://127.0.0.1:${adminPort}` };
  });
}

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
