import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownServer } from '../support/admin/own-server.ts';
import { runProgramOk } from '../support/child-processes.ts';
import { runMeerkatOk } from '../support/meerkat.ts';
import { repositoryRoot } from '../support/paths.ts';
import {
  peerTest,
  pythonPath,
  quickStart,
  zkCliArguments,
  zooKeeperClassPath,
} from '../support/peers.ts';
import { assertShows } from '../support/shown-output.ts';

/* Follows the README and the guide to a first connection, against the server of `npm start`. */

/** The lines of zkCli about its connection, which the README leaves out. */
const connectionLines = /^(Connecting to |WATCHER::|WatchedEvent |$).*\n/gm;

function blockOf(page: string, language: string): string {
  const text = readFileSync(join(repositoryRoot, page), 'utf8');
  const block = new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(text)?.[1];
  return block ?? assert.fail(`${page} has no block of ${language}`);
}

test('both READMEs show the same session', () => {
  assert.equal(blockOf('README.zh-CN.md', 'console'), blockOf('README.md', 'console'));
});

peerTest('the session of the README has its output', ['java', 'zookeeper.jar'], async (t) => {
  const { server, url, env, start } = await ownServer(t);
  await start();
  const run = async ([program, ...words]: readonly string[]): Promise<string> => {
    if (program === 'npx') {
      const variables = { ...env, MEERKAT_SERVER: server, MEERKAT_ADMIN_URL: url };
      return (await runMeerkatOk(words.slice(1), { env: variables })).stdout;
    }
    assert.equal(program, 'zkCli.sh');
    const args = zkCliArguments(['-server', server, ...words]);
    const { stdout, stderr } = await runProgramOk('java', args);
    return (stdout + stderr).replaceAll(connectionLines, '');
  };
  const [, ...steps] = blockOf('README.md', 'console').split(/^\$ /m);
  assert.ok(steps.length > 2);
  for (const step of steps) {
    const [line = '', ...shown] = step.split('\n');
    const output = await run(line.split(' '));
    assertShows(shown.join('\n'), output);
    assertShows(output, shown.join('\n'));
  }
});

peerTest(
  'the first programs in TypeScript, Java and Python print their value',
  ['javac', 'zookeeper.jar', 'kazoo'],
  async (t) => {
    const { server, start } = await ownServer(t);
    await start();
    // Only a program in the clone can import `meerkat`.
    const cwd = mkdtempSync(join(repositoryRoot, '.build', 'connecting-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    const programs = [
      ['ts', 'hello.ts', process.execPath, []],
      ['java', 'Hello.java', 'java', [...quickStart, '-cp', zooKeeperClassPath]],
      ['python', 'hello.py', pythonPath, []],
    ] as const;
    for (const [language, file, command, options] of programs) {
      const source = blockOf('docs/guides/connecting.md', language);
      writeFileSync(join(cwd, file), source.replace('127.0.0.1:2181', server));
      const { stdout } = await runProgramOk(command, [...options, file], { cwd });
      assert.equal(stdout, 'hello\n', file);
    }
  },
);
