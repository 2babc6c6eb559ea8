import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readStatus } from '@meerkat/archive/member-files';
import { connect } from '@meerkat/client';
import { connectedServer, createZnodes } from '../../support/archive/stored-backup.ts';
import { backupKeys, untilStored, writeAndStore } from '../../support/archive/supervised-backup.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

async function backedUpServer(t: TestContext) {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
  const { server, zk } = await connectedServer(t, { config });
  await zk.close();
  await writeAndStore(server);
  return { store, server };
}

/** Writes, waits until the spool is in use, and returns the zxid. */
async function writeAndSpool(server: ServerProcess, problem: RegExp): Promise<number> {
  const write = async (): Promise<number> => {
    await using zk = await connect(server.connectString, { sessionTimeoutMs: 60_000 });
    return await createZnodes(zk, 3);
  };
  let zxid = await write();
  const spooling = async () => {
    const status = readStatus(server.dataDirectory);
    // A round that has begun before the outage may still store these writes.
    if ((status?.storedZxid ?? 0) >= zxid) zxid = await write();
    return status !== null && status.spoolBytes > 0 && status;
  };
  const status = await until('the archiver spools', spooling, { deadlineMs: 120_000 });
  assert.match(status.problem ?? '', problem);
  return zxid;
}

test('a server that starts during an outage of its store spools', async (t) => {
  const { store, server } = await backedUpServer(t);
  await server.stop();
  renameSync(store, `${store}.away`);
  await server.restart();
  const zxid = await writeAndSpool(server, /ENOENT/);
  renameSync(`${store}.away`, store);
  await untilStored(server, zxid);
});

test('the archiver spools while its folder hangs', async (t) => {
  const { store, server } = await backedUpServer(t);
  // Each round opens this file, and opening a pipe blocks until it has a writer.
  const [file, copy, pipe] = ['repository.json', '.copy', '.pipe'].map((name) => join(store, name));
  assert.ok(file && copy && pipe);
  execFileSync('sh', ['-ec', 'cp "$0" "$1"; mkfifo "$2"; ln -f "$2" "$0"', file, copy, pipe]);
  const zxid = await writeAndSpool(server, /the folder does not answer/);
  renameSync(copy, file);
  closeSync(openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK));
  await untilStored(server, zxid);
});
