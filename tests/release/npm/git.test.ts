import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { runProgramOk } from '../../support/child-processes.ts';
import { scriptsOf } from '../../support/guides.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { assertServes } from '../../support/release/built-pages.ts';
import {
  assertCompilesEmbedding,
  assertRunsExample,
  assertRunsGuide,
  assertRunsTestsOfManual,
} from '../../support/release/embedding.ts';
import { Project } from '../../support/release/project.ts';

/* Installations of the last commit from its git address. Each of them builds Meerkat. */

const address = `git+${pathToFileURL(repositoryRoot).href.replace(/\/$/, '')}`;
const cache = temporaryDirectory('npm-cache');

test('an installation in a project has the command and the libraries', async (t) => {
  const project = await Project.create();
  await install(project, 'npm', 'install', '--omit=dev', address);
  assert.deepEqual(project.installed(), ['meerkat']);
  await assertWorks(t, project, [], ['npx', 'meerkat']);
  await assertRunsExample(project);
  await assertRunsTestsOfManual(project);
  await assertRunsGuide(project);
  await assertCompilesEmbedding(project, join(repositoryRoot, 'node_modules/typescript'));
  const koffi = './node_modules/meerkat/.build/package/node_modules/koffi';
  await project.run('node', '--eval', `require('${koffi}').load('libc.so.6')`);
});

test('the global installation of the guide has the command', async (t) => {
  const project = await Project.create();
  const [opt, bin] = [temporaryDirectory('opt'), temporaryDirectory('bin')];
  const script = (scriptsOf('guides/installing.md').get('From git 0') ?? assert.fail('no script'))
    .replaceAll(/ \/opt(?=\/)/g, ` ${opt}`)
    .replace('/usr/local/bin', bin)
    .replace('git+https://HOST/meerkat.git', address);
  assert.ok(script.includes(`--prefix ${opt}/`) && script.includes(` ${bin}/`), script);
  await install(project, 'sh', '-ec', script);
  await assertWorks(t, project, [`PATH=${bin}:${process.env.PATH}`], ['meerkat']);
});

test('npx runs the command without an installation', async (t) => {
  const project = await Project.create();
  await install(project, 'npx', '--yes', address, '--version');
  await assertWorks(t, project, [`npm_config_cache=${cache}`], ['npx', address]);
});

test('after npm pack, the programs in a clone import the sources again', async () => {
  const cwd = temporaryDirectory('clone');
  await runProgramOk('git', ['clone', '--quiet', repositoryRoot, cwd]);
  const env = { npm_config_cache: cache };
  const { stdout } = await runProgramOk('npm', ['pack', '--dry-run', '--json'], {
    cwd,
    env,
    timeoutMs: 900_000,
  });
  assert.match(stdout, /\.build\/package\/client\/errors\.js/);
  const isSource =
    "(await import('meerkat/client')).connect === (await import('@meerkat/client')).connect";
  const args = ['--input-type=module', '--eval', `console.log(${isSource})`];
  assert.equal((await runProgramOk(process.execPath, args, { cwd })).stdout, 'true\n');
});

/** Unlike the commands of a project, this one uses the registry of this machine, for the build. */
async function install(project: Project, program: string, ...args: string[]): Promise<void> {
  const env = { npm_config_cache: cache };
  await runProgramOk(program, args, { cwd: project.folder, env, timeoutMs: 900_000 });
}

/** Checks the server, its hint, its console and the playground. */
async function assertWorks(
  t: TestContext,
  project: Project,
  variables: readonly string[],
  command: readonly string[],
): Promise<void> {
  const start = (args: string) => project.start(t, ...variables, ...command, ...args.split(' '));
  const server = start(
    'server --log-format pretty -D clientPortAddress=127.0.0.1 -D admin.serverPort=0 0 served',
  );
  const help = await project.run(...variables, ...command, '--help');
  const folder = /It is in (.*), beside/.exec(help.stdout)?.[1] ?? '';
  for (const file of [
    'docs/guides/recovery.md',
    'conf/standalone.cfg',
    'deploy/monitoring/alerts.yaml',
  ]) {
    assert.ok(existsSync(join(folder, file)), `${file} is in ${folder}`);
  }
  const hint = await server.printed(/Next: (.*)\n/);
  assert.ok(hint.startsWith(`${command.join(' ')} shell `), hint);
  const { stdout } = await project.run(...variables, 'sh', '-c', `${hint} ls /`);
  assert.match(stdout, /^\[zookeeper\]$/m);
  await assertServes(await server.printed(/Console: (\S+)\n/), 'static');
  const playground = start('playground --port 0 --no-open');
  await assertServes(await playground.printed(/The playground is at (\S+)\n/), 'playground');
}
