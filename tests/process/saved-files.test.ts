import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgramOk } from '../support/child-processes.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { freePort } from '../support/ports.ts';
import { meerkatCommand, RunningProgram } from '../support/running-program.ts';

/** Saves a text as Notepad does with a byte order mark. */
function save(path: string, text: string): void {
  writeFileSync(path, `\ufeff${text.replaceAll('\n', '\r\n')}\r\n`);
}

test('a secure server and its tools work when Notepad has saved all their files', async (t) => {
  const cwd = temporaryDirectory('saved');
  /** Runs a line of sh, in which "$@" is the command. */
  const run = async (line: string): Promise<string> =>
    (await runProgramOk('sh', ['-c', line, 'sh', ...meerkatCommand], { cwd })).stdout;
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  await run(`"$@" init --members 127.0.0.1:${ports.join(':')} 配置`);
  const names = readdirSync(join(cwd, '配置'), { recursive: true, encoding: 'utf8' });
  const texts = names.filter((name) =>
    /(\.(cfg|pem|key|json|properties|password)|myid)$/.test(name),
  );
  for (const path of texts.map((name) => join(cwd, '配置', name)))
    save(path, readFileSync(path, 'utf8'));
  const server = new RunningProgram(['server', 'zoo.cfg'], join(cwd, '配置/zk1'));
  t.after(() => server.close('SIGKILL'));
  await server.printed(/serves clients/);

  const shell = '"$@" shell -client-configuration 配置/clients/admin/client.properties';
  save(join(cwd, 'script'), 'create /订单 données\n');
  await run(`${shell} < script`);
  save(join(cwd, 'export'), await run(`${shell} export /订单`));
  await run(`cat export | ${shell} import /copy /dev/stdin`);
  assert.match(await run(`${shell} get /copy`), /^données$/m);

  save(join(cwd, 'key'), 'ab'.repeat(32));
  await run('"$@" backup now 配置/zk1/zoo.cfg --store store --key-file key');
  await run('"$@" user add billing --folder 配置');
  const manifest: unknown = JSON.parse(readFileSync(join(cwd, '配置/ensemble.json'), 'utf8'));
  assert.deepEqual(manifest, { ...(manifest as object), format: 1, users: ['billing'] });
});
