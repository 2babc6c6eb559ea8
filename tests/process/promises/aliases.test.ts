import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import {
  AuthFailedError,
  CodecError,
  connect,
  NoNodeError,
  nodePorts,
  WatchStream,
} from '@meerkat/client';
import * as recipes from '@meerkat/client/recipes';
import { applyReplicaSettings, defaultReplicaConfig, parseQuorumConfig } from '@meerkat/engine';
import * as server from '@meerkat/server';
import { TestEnsemble, type TestEnsembleOptions } from '@meerkat/testing';
import { temporaryDirectory } from '../../harness/paths.ts';
import { until } from '../../harness/until.ts';
import { digestId } from '../../support/clients.ts';

/* The behaviour of the deprecated names of 0.1.0. The records of the surface have their types. */

async function start(t: TestContext, options?: TestEnsembleOptions): Promise<TestEnsemble> {
  const ensemble = await TestEnsemble.start(options);
  t.after(() => ensemble.close());
  return ensemble;
}

function readConfiguration(): server.ReadConfiguration {
  const keys = {
    clientPortAddress: '127.0.0.1',
    'admin.enableServer': 'false',
    preAllocSize: '64',
  };
  return server.configurationOfArguments(['0', temporaryDirectory('aliases')], {}, keys);
}

test('the old names of functions and classes are the same values', () => {
  assert.equal(recipes.deleteSurely, recipes.deleteGuaranteed);
  assert.equal(recipes.HoldLostError, recipes.LeaseLostError);
  assert.equal(server.configurationOfArguments, server.readConfigurationArguments);
});

test('checkClaim of the peer network answers like checkPeer', () => {
  const network = new server.NodePeerNetwork(false, () => {}, null);
  const expected = { id: 1, hosts: ['a'], memberHosts: ['a'] };
  assert.equal(network.checkPeer(7, expected), 'its connection is closed');
  assert.equal(network.checkClaim(7, expected), 'its connection is closed');
});

test('errors take and give their action as doing', () => {
  assert.match(new NoNodeError({ doing: 'paint', path: '/a' }).message, /^Cannot paint \/a: /);
  const error = new CodecError({ doing: 'decode', path: '/a', cause: 'no JSON' });
  assert.deepEqual([error.doing, error.action], ['decode', 'decode']);
});

test('work returns to its queue, and a multi-lock has holds', async (t) => {
  const zk = await (await start(t)).client();
  class Queue extends recipes.WorkQueue {
    add = (item: string): Promise<void> => this.putAt('', [item]);
  }
  const queue = new Queue(zk, '/queue', { lockPath: '/queue-locks' });
  await queue.add('item');
  const work = await queue.take();
  await work.giveBack(); // deprecated
  assert.equal((await queue.tryTake())?.path, work.path);
  const held = await new recipes.MultiLock(zk, [new recipes.Mutex(zk, '/lock')]).acquire();
  assert.equal(held.holds, held.leases);
});

test('a stream that is started with options alone reports a reconnect as a gap', async (t) => {
  const ensemble = await start(t);
  const zk = await ensemble.client();
  const stream = await new WatchStream(zk, '/a', {}, 10).start({});
  await zk.create('/a');
  assert.equal((await stream.next()).value?.type, 'nodeCreated');
  ensemble.disconnectClients();
  assert.equal((await stream.next()).value?.type, 'gap');
});

test('a client connects to a host name with a resolver that knows only SRV records', async (t) => {
  const { connectString } = await start(t);
  const ports = {
    ...nodePorts,
    resolver: { resolveSrv: () => {} },
    transport: {
      dial: (...[target, handler]: Parameters<typeof nodePorts.transport.dial>) =>
        nodePorts.transport.dial({ ...target, host: '127.0.0.1' }, handler),
    },
  };
  const zk = await connect(connectString.replace('127.0.0.1', 'localhost'), { ports });
  t.after(() => zk.close());
  assert.deepEqual(await zk.getChildren('/'), ['zookeeper']);
});

test('the test kit takes superDigest as a string, and authIdCharactersMax', async (t) => {
  const superDigest = digestId('super:secret');
  const digestAuth = { enabled: true, algorithm: 'SHA1', superDigest };
  const ensemble = await start(t, { config: { digestAuth, limits: { authIdCharactersMax: 100 } } });
  const zk = await ensemble.client();
  await zk.addAuth('digest', 'super:secret');
  assert.ok((await zk.whoAmI()).some(({ scheme }) => scheme === 'super'));
  await assert.rejects(zk.addAuth('digest', `${'a'.repeat(100)}:b`), AuthFailedError);
});

test('an oracle may have isGranted, and that of a loaded configuration has it', () => {
  const folder = temporaryDirectory('oracle');
  const members = 'server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4';
  const [file, myid] = [join(folder, 'zoo.cfg'), join(folder, 'myid')];
  const keys = `dataDir=${folder}\nclientPort=5\ninitLimit=5\nsyncLimit=2\noraclePath=${myid}`;
  writeFileSync(myid, '1');
  writeFileSync(file, `${keys}\n${members}`);
  assert.equal(
    server.readConfigurationFile(file).config.replica.ensemble?.oracle?.isGranted(),
    true,
  );
  for (const answer of [true, false]) {
    const oracle = { isGranted: () => answer };
    const ensemble = { myId: 1, members: parseQuorumConfig(members), oracle };
    const config = applyReplicaSettings(defaultReplicaConfig, { ensemble });
    assert.equal(config.ensemble?.oracle?.isChosen(), answer);
  }
});

test('a loaded configuration has the old names, which do not hide changes of a copy', async (t) => {
  const { config, remarks, notices } = readConfiguration();
  assert.equal(remarks, notices);
  assert.equal(config.listener.handshakeMs, 10_000);
  assert.equal(config.replica.limits.authIdCharactersMax, config.replica.limits.authIdBytesMax);
  const replica = { ...config.replica, limits: { ...config.replica.limits, authIdBytesMax: 77 } };
  const running = await server.startServer({ ...config, replica }, server.silentLog);
  t.after(() => running.close());
  assert.equal(running.replica.config.limits.authIdBytesMax, 77);
});

for (const [kind, logWith] of Object.entries<(remark: () => void) => server.Log>({
  'a copy of silentLog': (remark) => ({ ...server.silentLog, remark }),
  'a derived log that replaces warnRateLimited': (warnRateLimited) => {
    const log = server.createLog({
      format: 'json',
      level: 'warn',
      write: () => {},
      monotonicMs: () => 0,
    });
    return { ...server.silentLog, remark: log.remark, warnRateLimited };
  },
  'a log without warnRateLimited': (remark) => {
    const none = (): void => {};
    return { debug: none, info: none, warn: none, error: none, fatal: none, flush: none, remark };
  },
})) {
  test(`a server runs with the old settings and ${kind}, until stop()`, async (t) => {
    const { file, words, peers, listener, replica } = readConfiguration().config;
    const old = { ...listener, handshakeTimeoutMs: 3_600_000, handshakeMs: 1 };
    const remark = t.mock.fn();
    const running = await server.startServer(
      { file, words, peers, replica, listener: old },
      logWith(remark),
    );
    t.after(() => running.close());
    assert.equal(await running.consoleUrl, null);
    const silent = createConnection(running.port, '127.0.0.1').on('error', () => {});
    t.after(() => silent.destroy());
    await until('the server remarks on the missing handshake', () => remark.mock.callCount() > 0);
    await running.stop();
    await assert.rejects(
      once(createConnection(running.port, '127.0.0.1'), 'connect'),
      /ECONNREFUSED/,
    );
  });
}

test('remark() of a log writes the first warning of a kind', () => {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const log = server.createLog({ format: 'json', level: 'warn', write, monotonicMs: () => 0 });
  for (const message of ['first', 'second']) log.remark('kind', message);
  assert.deepEqual(
    lines.map((line) => (JSON.parse(line) as { msg: string }).msg),
    ['first'],
  );
});

test('a disk compresses a file as packing says', async () => {
  const path = join(temporaryDirectory('packing'), 'file');
  const file = new server.NodeDisk().create(path, { packing: 'gzip', replace: false });
  await new Promise((done) => file.write(Buffer.from('text'), 0, 4, 0, false, done));
  await new Promise((done) => file.close(done));
  assert.equal(gunzipSync(readFileSync(path)).toString(), 'text');
});
