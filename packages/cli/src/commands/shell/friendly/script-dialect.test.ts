import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ZnodeStat } from '@meerkat/api';
import { Shell } from '@meerkat/shell';
import { Target } from '../../../lookup/target.ts';
import { friendlyScript } from '../../../testing/friendly-script.ts';
import { nodePlatform } from '../node-platform.ts';
import { Cluster } from './base/cluster.ts';
import { type ScriptForm, scriptDialect } from './script-dialect.ts';

interface Result {
  data: string;
  encoding: string;
  stat: ZnodeStat;
  children: Result[];
  acl: unknown;
  code: string;
}

async function script(t: TestContext, form: ScriptForm) {
  const { client } = await friendlyScript(t, { '/a': '{"b":1}', '/a/x y': '', '/a/b': '' });
  await client.create('/binary', Uint8Array.of(0, 255, 10));
  let output: Buffer[] = [];
  let errors = '';
  const write = (part: string | Uint8Array) => void output.push(Buffer.from(part));
  const writeError = (text: string) => {
    errors += text;
  };
  const connection = new Target({}, { environment: {} });
  const cluster = new Cluster({ connection, connectString: 'zoo:2181' }, () => {});
  const ports = { platform: nodePlatform, open: () => client, write, writeError };
  const shell = new Shell('zoo:2181', ports, scriptDialect(form, cluster, write));
  shell.muteWatches();
  await shell.connect();
  return async (line: string) => {
    [output, errors] = [[], ''];
    await shell.executeLine(line);
    const bytes = Buffer.concat(output);
    return { bytes, text: bytes.toString(), errors, code: shell.exitCode };
  };
}

test('--bare prints the exact bytes of a value, a name in each line, and a created path', async (t) => {
  const run = await script(t, 'bare');
  assert.equal((await run('get /a')).text, '{"b":1}');
  assert.deepEqual([...(await run('get /binary')).bytes], [0, 255, 10]);
  assert.equal((await run('ls /a')).text, 'b\nx y\n');
  assert.equal((await run('create -s /a/b/n-')).text, '/a/b/n-0000000000\n');
  assert.equal((await run('get /a/b/n-0000000000')).text, '');
  const { text, errors, code } = await run('get /nope');
  assert.deepEqual([text, code], ['', 1]);
  assert.match(errors, /^\/nope does not exist/);
});

test('--json prints one line for each command, and an error with its code', async (t) => {
  const run = await script(t, 'json');
  const json = async (line: string) => {
    const { text } = await run(line);
    assert.match(text, /^[^\n]+\n$/, line);
    return JSON.parse(text) as Result;
  };
  const { data, encoding, stat } = await json('get /binary');
  assert.deepEqual(
    [data, encoding, stat.dataLength, stat.ephemeralOwner],
    ['AP8K', 'base64', 3, null],
  );
  assert.match(stat.mzxid, /^0x[\da-f]+$/);
  assert.deepEqual(await json('stat /binary'), { stat });
  assert.deepEqual((await json('ls /a')).children, ['b', 'x y']);
  assert.equal((await json('ls -l /')).children[1]?.stat.mzxid, stat.mzxid);
  assert.equal((await json('set /a 2')).stat.version, 1);
  assert.deepEqual(await json('create -p /c/d'), { path: '/c/d' });
  assert.deepEqual((await json('getAcl /c')).acl, [
    { scheme: 'world', id: 'anyone', permissions: 'cdrwa' },
  ]);
  assert.deepEqual(await json('find /c'), { lines: ['/c', '/c/d'] });
  assert.deepEqual(await json('delete /c/d'), { lines: [] });
  const { text, errors, code } = await run('set -v 7 /a 3');
  assert.deepEqual([text, (JSON.parse(errors) as Result).code, code], ['', 'BADVERSION', 1]);
});
