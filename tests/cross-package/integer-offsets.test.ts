import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInThisContext } from 'node:vm';
import { connect } from '@meerkat/client';
import { JuteReader, JuteWriter } from '@meerkat/protocol';
import { readConfigurationArguments, silentLog, startServer } from '@meerkat/server';

// One double in a field changes that field in all objects of its class, and then all arithmetic
// with it. No result shows this, only the speed. The usual causes are an object literal that shares
// its first key with one that has a fraction, and a function that reads arrays of both offsets and
// zxids. To find the cause, run this file with `node --trace-generalization --no-opt
// --no-sparkplug`, and look for the first offset with `s{…}->d`.
setFlagsFromString('--allow-natives-syntax');
const isSmallInteger = runInThisContext('(value) => %IsSmi(value)') as (value: number) => boolean;

test('V8 still stores the offsets of readers and writers as integers after requests and a restart', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-offsets-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  await serveRequests(directory);
  await serveRequests(directory);
  const reader = new JuteReader();
  const offsets = [reader.position, reader.end, new JuteWriter().length];
  assert.deepEqual(offsets.map(isSmallInteger), [true, true, true]);
});

async function serveRequests(directory: string): Promise<void> {
  const { config } = readConfigurationArguments(['0', directory]);
  const listener = { ...config.listener, host: '127.0.0.1' };
  const admin = { ...config.admin, enabled: false };
  const server = await startServer({ ...config, listener, admin }, silentLog);
  try {
    const zk = await connect(`127.0.0.1:${server.port}`);
    try {
      const path = await zk.create('/n-', 'first', { mode: 'persistentSequential' });
      await zk.create(`${path}/child`, 'first', { mode: 'ephemeral' });
      await zk.getData(path, { watch: () => {} });
      await zk.setData(path, 'second');
      await zk.getChildren(path);
      await zk.delete(`${path}/child`);
    } finally {
      await zk.close();
    }
  } finally {
    await server.close();
  }
}
