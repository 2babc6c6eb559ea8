import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { assertChecks } from '../../support/checks.ts';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { programsDirectory, repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest, pythonPath, zooKeeperClassPath } from '../../support/peers.ts';
import { meerkatPath } from '../../support/shipped-command.ts';

/* Uses the test server from programs in other languages. */

peerTest('a Python program can use meerkat test-server', ['kazoo'], async () => {
  const program = join(programsDirectory, 'test_server_kazoo.py');
  const result = await runProgram(pythonPath, [program, process.execPath, meerkatPath]);
  assertChecks(result, ['connected', 'expired', 'failover', 'kept alive', 'refused', 'ended']);
});

const env = { PATH: [join(repositoryRoot, 'node_modules/.bin'), process.env.PATH].join(delimiter) };

function examplesIn(language: string): string[] {
  const page = readFileSync(join(repositoryRoot, 'examples/test-server.md'), 'utf8');
  const blocks = page.matchAll(RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms'));
  return [...blocks].map(([, code = '']) => code);
}

peerTest('the Python example of examples/test-server.md passes', ['kazoo-suite'], async () => {
  const cwd = temporaryDirectory('python-example');
  writeFileSync(join(cwd, 'test_example.py'), examplesIn('python').join(''));
  const { stdout } = await runProgramOk(pythonPath, ['-m', 'pytest'], { cwd, env });
  assert.match(stdout, /\b1 passed/);
});

peerTest(
  'the Java example of examples/test-server.md runs',
  ['javac', 'zookeeper.jar'],
  async () => {
    const cwd = temporaryDirectory('java-example');
    const [server = '', usage = ''] = examplesIn('java');
    const printing = usage.replace(/zk\.create\(.*\)/, 'System.out.print($&)');
    writeFileSync(join(cwd, 'MeerkatServer.java'), server);
    writeFileSync(
      join(cwd, 'Example.java'),
      `import org.apache.zookeeper.*;
     class Example { public static void main(String[] args) throws Exception { ${printing} } }`,
    );
    const classPath = ['-cp', `${zooKeeperClassPath}${delimiter}.`];
    await runProgramOk('javac', [...classPath, 'MeerkatServer.java', 'Example.java'], { cwd });
    const { stdout } = await runProgramOk('java', [...classPath, 'Example'], { cwd, env });
    assert.equal(stdout, '/app');
  },
);
