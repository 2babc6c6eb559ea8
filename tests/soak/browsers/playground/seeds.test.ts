import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { EnsembleSimulation, factoryOf, RecipeSimulation } from '@meerkat/simulator/browser';
import { openPage, see } from '../../../support/browser.ts';
import { runProgram, track } from '../../../support/child-processes.ts';
import { repositoryRoot } from '../../../support/paths.ts';
import { peerTest } from '../../../support/peers.ts';
import { openPlayground } from '../../../support/playground/playground.ts';

/** `npm run simulate -- --open` without the compiler, which must not run beside other tests. */
const openSeed = join(repositoryRoot, 'tools', 'seeds', 'open-seed.mjs');
/** A whole simulation takes seconds, and much longer on a loaded machine. */
const slow = { timeoutMs: 300_000 };

peerTest(
  'simulate --open shows the hash that it has printed',
  ['chromium'],
  async (t) => {
    const { page, hash } = await simulateAndOpen(t, ['--seed', '7']);
    await see(page, `Hash of the trace: ${hash}`);
    await see(page, 'The same as in the original run');
    await see(page, 'All promises were kept.');
  },
  slow,
);

peerTest(
  'simulate --open shows a deliberate fault of a recipe',
  ['chromium'],
  async (t) => {
    const { page, hash, output } = await simulateAndOpen(t, [
      '--seed',
      '1',
      '--fault',
      'second-locks-too',
    ]);
    await see(page, `Hash of the trace: ${hash}`);
    const [, rule = ''] = /fails: Violation: (.+?):/.exec(output) ?? assert.fail(output);
    await see(page.getByRole('region', { name: 'Broken promise' }), rule);
  },
  slow,
);

for (const seed of [1, 2, 6]) {
  peerTest(
    `seed ${seed} has the same trace in Chromium as in Node`,
    ['chromium'],
    async (t) => {
      // The run blocks this process, which also serves the page.
      const { hash } = new EnsembleSimulation(seed).run();
      const page = await openPlayground(t, `#seed=${seed}`);
      page.setDefaultTimeout(slow.timeoutMs);
      await see(page, `Hash of the trace: ${hash}`);
    },
    slow,
  );
}

peerTest('a recipe has the same trace in Chromium as in Node', ['chromium'], async (t) => {
  const page = await openPlayground(t, '#seed=3&recipe=work-queue');
  const { hash } = await new RecipeSimulation(3, factoryOf('work-queue')).run();
  await see(page, `Hash of the trace: ${hash}`);
});

test('simulate --open refuses a missing seed and an unknown fault', async () => {
  for (const [args, reason] of [
    [['--seeds', '5'], /expected --seed N/],
    [['--seed', '1', '--fault', 'none'], /--fault is none, expected/],
  ] as const) {
    const { code, stderr } = await runProgram(process.execPath, [openSeed, ...args]);
    assert.notEqual(code, 0);
    assert.match(stderr, reason);
  }
});

async function simulateAndOpen(t: TestContext, args: readonly string[]) {
  const env = { ...process.env, BROWSER: 'true' };
  const child = track(
    spawn(process.execPath, [openSeed, ...args, '--open'], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  );
  const ended = new Promise<undefined>((resolve) => child.once('close', () => resolve(undefined)));
  t.after(() => {
    child.kill();
    return ended;
  });
  let output = '';
  const served = new Promise<RegExpExecArray>((resolve) => {
    child.stdout.on('data', (chunk) => {
      output += chunk;
      const match = /hash (\S+)\n.*is at (http:\S+)\n/s.exec(output.slice(-2000));
      if (match !== null) resolve(match);
    });
  });
  const [, hash, url = ''] = (await Promise.race([served, ended])) ?? assert.fail(output);
  const page = await openPage(t, url);
  page.setDefaultTimeout(slow.timeoutMs);
  return { page, hash, output };
}
