import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { connectedServer } from '../support/archive/stored-backup.ts';
import { runMeerkat, runMeerkatOk } from '../support/meerkat.ts';

test('a server, the doctor and a restore read a value that was written with a higher jute.maxbuffer', async (t) => {
  const value = Buffer.alloc(3_000_000, 'x');
  const { server, zk } = await connectedServer(t, { config: { 'jute.maxbuffer': 4_000_000 } });
  await zk.close();
  const writer = await connect(server.connectString, { requestBytesMax: 4_000_000 });
  await writer.create('/large', value);
  await writer.close();
  await server.stop();
  // The only snapshot of the result has the value, and no log does.
  const restore = ['restore', server.configPath, '--at', 'latest', '--source', server.configPath];
  await runMeerkatOk([...restore, '--apply']);

  const startWithoutKey = async (): Promise<void> => {
    await server.restart({ config: {} });
    const reader = await connect(server.connectString, { requestBytesMax: 4_000_000 });
    assert.ok(value.equals((await reader.getData('/large')).data ?? Buffer.of()));
    await assert.rejects(reader.setData('/large', value));
    await reader.close();
    await server.stop();
  };
  await startWithoutKey();
  const { stdout } = await runMeerkat(['doctor', server.configPath]);
  assert.match(stdout, /^ok +data files/m);
  assert.doesNotMatch(stdout, /accept-loss/);
  await runMeerkatOk([...restore, '--apply']);
  await startWithoutKey();
});
