import assert from 'node:assert/strict';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { runProgramOk } from '../support/child-processes.ts';
import { repositoryRoot } from '../support/paths.ts';
import { RunningProgram } from '../support/running-program.ts';

test('the tutorial works as it is printed', { timeout: 300_000 }, async (t) => {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/tutorial.md'), 'utf8');
  const blocks = [...page.matchAll(/^```\w+\n(.*?)^```/gms)].map(([, text = '']) => text);
  const next = (): string => blocks.shift() ?? assert.fail('the page has ended');

  // This clone is installed already. The test's folder stands for its root.
  assert.equal(next(), 'npm ci\n');
  const cwd = mkdtempSync(join(repositoryRoot, '.build', 'tutorial-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  symlinkSync(join(repositoryRoot, 'node_modules'), join(cwd, 'node_modules'));
  let exported = next();
  const run = async (script: string): Promise<string> =>
    (await runProgramOk('sh', ['-ec', exported + script], { cwd })).stdout;
  const start = (line: string): RunningProgram => {
    const program = new RunningProgram(['-c', `${exported}exec ${line}`], cwd, ['sh']);
    t.after(() => program.close());
    return program;
  };

  const ensemble = start(`${next().trim()} --port 0`);
  const [, servers = '', processes = ''] = await ensemble.printed(/ready at (\S+) \((.*)\)/);
  const [exportLine, status = ''] = next().split('\n');
  exported += `${exportLine}\n`;
  // On a busy machine, a member can count as slow, which gives the exit code 1.
  const runStatus = (options = '') => run(`${status} ${options} || test $? = 1`);
  assert.match(await runStatus(), /observer/);
  assert.ok((await run(next())).endsWith(next()));

  writeFileSync(
    join(cwd, 'watch.ts'),
    next().replace('127.0.0.1:2184', `${servers.split(',')[3]}`),
  );
  const watcher = start(next());
  await watcher.printed(/watching/);
  await run(next());
  await watcher.printed(/colour\n/);
  const firstLines = next();
  assert.equal(watcher.output, firstLines);

  const { members } = JSON.parse(await runStatus('--json')) as Cluster;
  const leader = members.find(({ state }) => state === 'leader');
  const pid = RegExp(`${leader?.id}=(\\d+)`).exec(processes)?.[1];
  await run(next().replace('PID', `${pid}`));
  await watcher.printed(/url\n/);
  assert.equal(watcher.output, firstLines + next());

  await run(next());
  assert.match(await run(next()), /^.*deleted \/app and 3 below it/);
  assert.match(await run(next()), /Dry run: nothing was changed.*created 4 znodes.*db2$/s);
  await watcher.printed(/nodeCreated \/app\/db\/url/);
  assert.doesNotMatch(watcher.output, /connection/);

  await Promise.all([ensemble.close('SIGINT'), watcher.close('SIGINT')]);
  await run(next());
  assert.deepEqual([readdirSync(cwd), blocks], [['node_modules'], []]);
});
