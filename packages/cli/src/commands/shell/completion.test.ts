import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ZooKeeper } from '@meerkat/client';
import { shellCommands } from '@meerkat/shell';
import { friendlyScript } from '../../testing/friendly-script.ts';
import { completeLine as complete } from './completion.ts';

const completeLine = (line: string, client: ZooKeeper | undefined) =>
  complete(line, client, shellCommands);

test('the first word is completed to commands', async () => {
  assert.deepEqual(await completeLine('get', undefined), [
    ['get ', 'getAcl ', 'getAllChildrenNumber ', 'getEphemerals '],
    'get',
  ]);
  assert.deepEqual(await completeLine('nothing', undefined), [[], 'nothing']);
});

test('a word after a hyphen is completed to options', async () => {
  assert.deepEqual(await completeLine('reconfig -', undefined), [
    ['-s ', '-v ', '-file ', '-members ', '-add ', '-remove '],
    '-',
  ]);
  assert.deepEqual(await completeLine('reconfig -s -a', undefined), [['-add '], '-a']);
  assert.deepEqual(await completeLine('quit -', undefined), [[], '-']);
});

test('a word after a slash is completed to paths', async (t) => {
  const { client } = await friendlyScript(t);
  assert.deepEqual(await completeLine('ls /zoo', client), [['/zookeeper'], '/zoo']);
  assert.deepEqual(await completeLine('ls -s /zookeeper/', client), [
    ['/zookeeper/config', '/zookeeper/quota'],
    '/zookeeper/',
  ]);
  assert.deepEqual(await completeLine('ls /nope/x', client), [[], '/nope/x']);
  assert.deepEqual(await completeLine('ls /x', undefined), [[], '/x']);
});
