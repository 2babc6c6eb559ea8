/*
 * `npm run screenshots`: runs three members with clients and faults, and photographs the console.
 * The pictures of the documents go to docs/images. With a folder as its argument, it writes
 * every scene there in three widths, both themes and both languages instead. Needs Linux, Chromium
 * and a Chinese font.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { ZooKeeper } from '@meerkat/client';
import { LeaderLatch, ReadWriteLock, Semaphore } from '@meerkat/client/recipes';
import type { Page } from 'playwright-core';
import { repositoryRoot } from '../support/paths.ts';
import { parseConfig, ServerProcess } from '../support/server-process.ts';
import '../support/console/member-hosts.ts';
import { button, openPage, see } from '../support/browser.ts';
import { signIn, visit } from '../support/console/console-page.ts';
import {
  connectFrom,
  createSampleTree,
  createTasks,
  joinQueue,
  sampleConfig,
} from '../support/console/sample-data.ts';

const [, , reviewFolder] = process.argv;

/** The pictures of the documents. */
const published = [
  'overview',
  'overview-dark',
  'overview-zh',
  'tree',
  'locks',
  'expired',
  'slow-member-dark',
  'no-quorum-dark',
];

void test('the console is photographed', async (t) => {
  const [here, slow, leader] = [member(t, 1), member(t, 2), member(t, 3)];
  for (const one of [leader, slow]) {
    one.start();
    await one.untilUp();
  }
  await leader.untilServing();
  const loader = await connectFrom(t, leader.connectString, '127.0.3.1', 'deploy');
  await createTasks(loader.zk, '/tasks', 31_000);
  here.start();
  await here.untilServing();
  await loader.zk.close();
  const { ops, holder, expired } = await runShop(t, [here, slow, leader]);
  const url = 'http://127.0.9.1:8080/ui/';
  const page = await openPage(t, url, { deviceScaleFactor: 1.5 });
  const chinese = await openPage(t, url, { deviceScaleFactor: 1.5, locale: 'zh-CN' });
  const scene = async (name: string, route: string, text: string | RegExp) => {
    for (const one of [page, chinese]) await visit(one, route);
    await see(page, text);
    await photographVariants(page, chinese, name);
  };

  await scene('forbidden', 'tree?path=/orders/secrets', 'You cannot read');
  await signIn(page, 'ops', 'secret');
  await scene('clients', 'clients?sort=requests', 'digest:checkout');
  await scene('session', `clients?session=${holder}`, 'Holding for');
  await scene('changes', 'changes?path=/orders/locks', 'create');
  await scene('expired', `clients?session=${expired}`, 'silent for');
  await scene('ended', 'clients?ended=true', expired);
  await scene('locks', 'locks?open=/orders/locks/nightly-report', 'Holding for');
  await scene('member', 'member', 'Free on the disk');
  // Gives the charts more to show.
  if (reviewFolder === undefined) await delay(30_000);
  await scene('overview', 'overview', 'All 3 members serve.');
  await button(page, 'Allow changes').click();
  await scene('tree', 'tree?path=/orders/config', 'Anyone can read');
  await button(page, 'Edit').click();
  await page
    .getByRole('textbox')
    .fill(JSON.stringify(sampleConfig, null, 2).replace('2500', '4000'));
  await ops.setData('/orders/config', JSON.stringify(sampleConfig).replace('db1', 'db2'));
  await button(page, 'Save').click();
  await scene('conflict', 'tree?path=/orders/config', 'Theirs');
  await button(page, 'Cancel').click();
  for (const [name, text] of [
    ['Delete', 'This deletes'],
    ['Import', 'Exported file'],
    ['Settings and shortcuts', 'Theme'],
  ] as const) {
    await button(page, name).click();
    await see(page, text);
    await photograph(page, `dialog-${name.split(' ')[0]?.toLowerCase()}`, 1024, 'light');
    await page.keyboard.press('Escape');
  }
  await button(page, 'End now').click();

  delayDisk(slow, 80);
  await scene('slow', 'overview', 'Its disk is slow');
  await scene('slow-member', 'member?id=2', 'Its disk is slow');
  delayDisk(slow, 0);
  await leader.kill();
  await scene('lost-leader', 'overview', '2 of 3 members serve');
  await slow.kill();
  await scene('no-quorum', 'overview', /No leader for [2-9]/);
  await here.kill();
  await scene('stale', 'overview', 'Not updated for');
});

function member(t: TestContext, id: number): ServerProcess {
  const host = `zk${id}`;
  const modules = [
    '../support/console/member-hosts.ts',
    ...(id === 2 ? ['../support/admin/slow-member.ts'] : []),
  ];
  const imports = modules.map((path) => `--import=${new URL(path, import.meta.url).href}`);
  const servers = [1, 2, 3].map((n) => `server.${n}=zk${n}:2888:3888;zk${n}:${2180 + n}`);
  const created = new ServerProcess(2180 + id, {
    target: 'meerkat',
    id,
    host,
    environment: { NODE_OPTIONS: imports.join(' ') },
    config: {
      tickTime: 2000,
      initLimit: 10,
      syncLimit: 5,
      'admin.enableServer': 'true',
      'admin.serverAddress': host,
      'admin.clusterName': 'orders-prod',
      ...parseConfig(servers),
    },
  });
  t.after(() => created.kill());
  return created;
}

function delayDisk({ directory }: ServerProcess, diskMs: number): void {
  const file = join(directory, 'handicap.json');
  writeFileSync(`${file}.new`, JSON.stringify({ diskMs }));
  renameSync(`${file}.new`, file);
}

/** Starts clients that read, write and take locks, one every second. One of them vanishes. */
async function runShop(t: TestContext, members: readonly ServerProcess[]) {
  const client = (n: number, user: string, timeoutMs = 30_000) =>
    connectFrom(t, members[n % 3]?.connectString ?? '', `127.0.3.${n + 10}`, user, timeoutMs);
  const { zk: ops } = await client(30, 'ops');
  await createSampleTree(ops);

  const lost = await client(33, 'billing', 10_000);
  await lost.zk.create('/orders/workers/billing-2', '', { mode: 'ephemeral' });
  await joinQueue(lost.zk, '/orders/locks/invoices', 'billing-2', 'kazoo');
  await lost.vanish();
  const ids = [];
  for (let n = 0; n < 16; n++) {
    const user = ['reports', 'checkout', 'billing', 'search'][n % 4] ?? '';
    const data = `${user}-${Math.floor(n / 4) + 1}`;
    const { zk, id } = await client(n, user);
    ids.push(id);
    await zk.create(`/orders/workers/${user}-`, '', { mode: 'ephemeralSequential' });
    await zk.addWatch('/orders/config', () => {});
    if (user === 'reports') await joinQueue(zk, '/orders/locks/nightly-report', data);
    if (n === 2) await joinQueue(zk, '/orders/locks/invoices', data, 'kazoo');
    if (user === 'checkout')
      await new ReadWriteLock(zk, '/orders/locks/catalogue', { data }).read.acquire();
    if (n === 6) await new Semaphore(zk, '/orders/locks/exports', { leasesMax: 4, data }).acquire();
    if (user === 'search')
      new LeaderLatch(zk, '/solr/overseer', { id: data })
        .changes()
        [Symbol.asyncIterator]()
        .next()
        .catch(() => {});
    keepBusy(t, zk, n);
    await delay(1000);
  }

  return { ops, holder: ids[0], expired: lost.id };
}

/** Sends reads in slow waves, and a few writes. */
function keepBusy(t: TestContext, zk: ZooKeeper, n: number): void {
  const timer = setInterval(() => {
    const wave = 3 + Math.sin(Date.now() / 6000) + Math.sin(Date.now() / 1700 + n);
    const reads = Array.from({ length: wave * (n % 3 === 0 ? 4 + n : 2) }, () =>
      zk.exists('/orders'),
    );
    void Promise.allSettled([
      ...reads,
      (n < 3 || n % 3 === 0) && zk.setData('/orders/offset', String(Date.now())),
    ]);
  }, 200);
  t.after(() => clearInterval(timer));
}

async function photographVariants(page: Page, chinese: Page, name: string): Promise<void> {
  await photograph(page, name, 1440, 'light');
  await photograph(page, `${name}-dark`, 1440, 'dark');
  await photograph(chinese, `${name}-zh`, 1440, 'light');
  await photograph(page, `${name}-1024`, 1024, 'dark');
  await photograph(page, `${name}-390`, 390, 'light');
}

async function photograph(page: Page, name: string, width: number, colorScheme: 'light' | 'dark') {
  if (!published.includes(name) && reviewFolder === undefined) return;
  // The overview is cut below its charts.
  const height = /^(locks|tree)/.test(name) ? 810 : 728;
  await page.setViewportSize({ width, height });
  await page.emulateMedia({ colorScheme });
  await page.mouse.move(0, 0);

  await delay(200);
  if (reviewFolder !== undefined) {
    await page.screenshot({
      path: join(reviewFolder, `${name}.png`),
      fullPage: true,
      scale: 'css',
    });
    return;
  }
  const session = await page.context().newCDPSession(page);
  const clip = { x: 0, y: 0, width, height, scale: 1.5 };
  const { data } = await session.send('Page.captureScreenshot', {
    format: 'webp',
    quality: 85,
    clip,
  });
  const folder = join(repositoryRoot, 'docs/images');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `console-${name}.webp`), data, 'base64');
}
