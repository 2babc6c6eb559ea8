import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openPage } from '../../../support/browser.ts';
import { runMeerkat } from '../../../support/meerkat.ts';
import { temporaryDirectory } from '../../../support/paths.ts';
import { peerTest } from '../../../support/peers.ts';
import { meerkatCommand, RunningProgram } from '../../../support/running-program.ts';
import { until } from '../../../support/until.ts';

peerTest(
  'three members elect a leader in a page that needs no other host',
  ['chromium'],
  async (t) => {
    const { url } = await startCommand(t, ['--no-open']);
    const page = await openPage(t, 'about:blank', { reducedMotion: 'no-preference' });
    const requests: URL[] = [];
    page.context().on('request', (request) => requests.push(new URL(request.url())));
    await page.goto(url.href);
    await page.locator('[data-node][data-state=leading]').waitFor();
    await page.locator('[data-node][data-state=following]').nth(1).waitFor();
    assert.ok(requests.some(({ pathname }) => pathname === '/worker.js'));
    assert.deepEqual(new Set(requests.map(({ origin }) => origin)), new Set([url.origin]));
  },
);

test('the command opens a seed in the browser, and a signal stops it', {
  skip: process.platform === 'win32',
}, async (t) => {
  const browser = join(temporaryDirectory('opener'), 'browser');
  writeFileSync(browser, '#!/bin/sh\nprintf %s "$1" > "$0.url"\n', { mode: 0o755 });
  const { url, command } = await startCommand(t, ['--seed', '7'], browser);
  const opened = await until(
    'the browser starts',
    () => (existsSync(`${browser}.url`) && readFileSync(`${browser}.url`, 'utf8')) || false,
  );
  assert.equal(opened, `http://127.0.0.1:${url.port}/#seed=7`);
  await command.close('SIGINT');
  assert.equal(command.ending, 0);
});

test('the command serves a link from another machine, also without a browser', async (suite) => {
  const link = 'https://example.com/playground/#lesson=6&lang=zh';
  const { url, command } = await startCommand(suite, ['--link', link], 'no-such-browser');
  assert.equal(url.hash, '#lesson=6&lang=zh');
  await command.printed(/Cannot start a browser/);

  await suite.test('its policy allows the page no connections', async () => {
    const policy = (await fetch(url, { method: 'HEAD' })).headers.get('content-security-policy');
    assert.match(String(policy), /^default-src 'none'(?!.*connect-src)/);
  });

  await suite.test('it serves only the files of the playground', async () => {
    for (const path of [
      '/../static/console.js',
      '/..%2fstatic%2fconsole.js',
      '/a.js',
      '//',
      '/%',
    ]) {
      const [response] = (await once(get(url, { path }), 'response')) as [IncomingMessage];
      assert.equal(response.resume().statusCode, 404, path);
    }
    assert.equal((await fetch(url, { method: 'PUT' })).status, 405);
  });

  await suite.test('a second command says that the port is in use', async () => {
    const second = await runMeerkat(['playground', '-p', url.port]);
    assert.equal(second.code, 1);
    assert.match(second.stderr, /port \d+ is in use\. Use another --port/);
  });
});

async function startCommand(t: TestContext, args: readonly string[], browser = '') {
  const env = { BROWSER: browser };
  const command = new RunningProgram(['playground', ...args], process.cwd(), meerkatCommand, env);
  t.after(() => command.close('SIGKILL'));
  const [url] = await command.printed(/http:\S+(?=\n)/);
  return { command, url: new URL(url) };
}
