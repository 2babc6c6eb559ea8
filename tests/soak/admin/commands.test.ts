import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminEnsemble, startAdminServer } from '../../support/admin/admin-servers.ts';
import { type RequestOptions, request } from '../../support/admin/http.ts';
import { openRaw } from '../../support/admin/raw-connection.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { withClients } from '../../support/clients.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

/* The recordings are the responses of ZooKeeper 3.8.0: of a standalone server whose only client
 * watches its ephemeral znode, and of a leader with one follower and one observer. */
const recordings = join(repositoryRoot, 'tests/soak/admin/testdata/java-3.8.0');

const { server, url } = await startAdminServer({
  ...superuserKey,
  'ssl.keyStore.password': 'hidden-1',
  'ssl.keyStore.pasword': 'hidden-2',
  '#ssl.keyStore.password': 'hidden-3',
  'audit.enable': 'true',
  'audit.events': 'admin',
});
after(() => server.stop());

function command(name: string, options?: RequestOptions) {
  return request(`${url}/commands/${name}`, options);
}

function recorded(folder: string): Map<string, string> {
  return new Map(
    readdirSync(join(recordings, folder)).map((file) => [
      file.replace('.txt', ''),
      readFileSync(join(recordings, folder, file), 'utf8'),
    ]),
  );
}

/** Keeps keys, spaces, types, and the values of `command` and `error`. */
function shapeOf(text: string): string {
  return text.replace(/(?<!"command"|"error") : ".*"/g, ' : ""').replace(/(?<![\w-])-?\d+/g, '0');
}

async function connectionAddresses(): Promise<string[]> {
  return (await command('cons')).text.match(/127\.0\.0\.1:\d+/g) ?? [];
}

test("the commands of a standalone server have Java's keys, order and spaces", async (t) => {
  const own = await startAdminServer();
  const zk = await connect(own.server.connectString, { sessionTimeoutMs: 30_000 });
  t.after(() => zk.close().then(() => own.server.stop()));
  await zk.create('/lock-0', 'x', { mode: 'ephemeral' });
  await zk.getData('/lock-0', { watch() {} });
  const get = (name: string) => request(`${own.url}/commands/${name}`);
  await until('there is one connection', async () => {
    return (await get('mntr')).json().num_alive_connections === 1;
  });
  for (const [name, expected] of recorded('standalone')) {
    if (name === 'index' || name === 'monitor') continue;
    const { status, headers, text } = await get(name);
    assert.deepEqual([status, headers['content-type']], [200, 'application/json'], name);
    assert.equal(shapeOf(text), shapeOf(expected));
  }
  assert.ok((await get('wchp')).text.includes(`"/lock-0" : [ ${BigInt(zk.sessionId ?? 0)} ]`));
});

peerTest(
  'all commands of the reference have its status and fields',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const java = await startAdminServer(superuserKey, 'java');
    t.after(() => java.server.kill());
    const own = await startAdminServer(superuserKey);
    t.after(() => own.server.kill());
    const both = async (path: string, options?: RequestOptions) => {
      const target = `/commands${path}`;
      return [
        await request(java.url + target, options),
        await request(own.url + target, options),
      ] as const;
    };
    await until('the admin port of Java is open', () => both('').then(Boolean, () => false));
    const [index, ownIndex] = await both('');
    assert.equal(ownIndex.text, index.text);
    const posted = ['restore', 'shed_connections'];
    // Their fields are those of mntr and envi, and the properties of the process.
    const lists = ['monitor', 'environment', 'system_properties'];
    const names = index.text.match(/(?<=>)\w+/g) ?? [];
    const calls: [string, RequestOptions][] = [
      ...names
        .filter((name) => !posted.includes(name) && !lists.includes(name))
        .map((name): [string, RequestOptions] => [`${name}?streaming=false&traceMask=7`, {}]),
      ...[{ percentage: 0 }, { percentage: 101 }, {}].map((json): [string, RequestOptions] => [
        'shed_connections',
        { method: 'POST', json },
      ]),
    ];
    for (const [name, options] of calls) {
      const [expected, actual] = (await both(`/${name}`, { ...options, headers: asSuperuser })).map(
        ({ status, text }) => ({ name, status, fields: new Set(text.match(/"\w+"(?= :)/g)) }),
      );
      assert.deepEqual(actual, expected);
    }
  },
);

test("the index has Java's links, and the three commands of later versions", async () => {
  const later = /.*(restore|shed_connections|\/snapshot).*\n.*\n/g;
  const { text } = await request(`${url}/commands`);
  assert.equal(text.match(later)?.length, 3);
  assert.equal(text.replace(later, ''), recorded('standalone').get('index'));
});

test("monitor has Java's gauges, and the metrics that both have are of the same type", async () => {
  const linesOf = (text: string) => shapeOf(text).split('\n');
  const expected = linesOf(recorded('standalone').get('monitor') ?? '');
  const actual = linesOf((await command('monitor')).text);
  assert.deepEqual(actual.slice(0, 3), expected.slice(0, 3));
  assert.deepEqual(actual.slice(-3), expected.slice(-3));
  const keys = new Set(actual.map((line) => line.split(':')[0]));
  const gaugeCount = expected.indexOf('  "proposal_count" : 0,');
  const wanted = expected.filter((line, at) => at < gaugeCount || keys.has(line.split(':')[0]));
  assert.deepEqual(
    wanted.filter((line) => !actual.includes(line)),
    [],
  );
});

test('ruok has exactly one line with error and null, and does not accept POST', async () => {
  assert.deepEqual((await command('ruok')).text.match(/.*error.*null.*/g), ['  "error" : null']);
  assert.equal((await command('ruok', { method: 'HEAD' })).status, 200);
  assert.equal((await command('ruok', { method: 'POST' })).status, 405);
  assert.equal((await command('restore')).status, 405);
});

test('the configuration shows no secret, also not in a comment or a misspelt key', async () => {
  const { text } = await command('icfg');
  assert.match(text, /tickTime=2000.*superDigest=\*\*\*\\nssl.keyStore.password=\*\*\*/);
  assert.doesNotMatch(text, /hidden/);
});

test('no command changes anything for a browser, but scripts can reset statistics', async () => {
  await withClients(server, 1, async (zk) => {
    for (let i = 0; i < 100; i++) await zk.exists('/');
    const packets = async (name: string): Promise<number> =>
      Math.max(
        ...((await command(name)).text.match(/(?<=packets_sent" : )\d+/g) ?? []).map(Number),
      );
    const names = (await request(`${url}/commands`)).text.match(/(?<=>)\w+/g) ?? [];
    const headers = { 'accept-language': 'en' };
    for (const name of names) await command(`${name}?traceMask=7`, { headers });
    assert.ok((await packets('srvr')) >= 100 && (await packets('cons')) >= 100);
    assert.equal((await command('gtmk')).json().tracemask, 306);
    const reset = { method: 'POST', json: {} };
    assert.equal((await request(`${url}/api/v1/statistics/reset`, reset)).status, 401);

    for (const name of ['srst', 'crst', 'stmk?traceMask=7']) await command(name);
    assert.ok((await packets('srvr')) < 100 && (await packets('cons')) < 100);
    assert.equal((await command('gtmk')).json().tracemask, 7);
  });
});

test('a long list arrives completely, also after many readers have left early', async () => {
  await withClients(server, 1, async (zk) => {
    const paths = Array.from({ length: 1000 }, (_, index) => `/${'x'.repeat(4000)}${index}`);
    await Promise.all(paths.map((path) => zk.exists(path, { watch() {} })));
    for (let i = 0; i < 80; i++) {
      const { socket, closed } = openRaw(url, 'GET /commands/wchp HTTP/1.0\r\n\r\n');
      socket.once('data', () => socket.destroy());
      if (i % 2 === 0) socket.end();
      await closed;
    }
    const listed = (await command('wchp')).json<{ path_to_session_ids: object }>();
    assert.deepEqual(Object.keys(listed.path_to_session_ids).sort(), paths.sort());
  });
});

test('shed_connections closes a share of the connections, and the sessions stay', async () => {
  await withClients(server, 4, async (...clients) => {
    const sessions = clients.map((zk) => zk.sessionId);
    const fourConnections = (isWanted: (addresses: string[]) => boolean) =>
      until('four clients are connected', async () => {
        const addresses = await connectionAddresses();
        return addresses.length === 4 && isWanted(addresses) && addresses;
      });
    const before = await fourConnections(() => true);
    const shed = (percentage: number, headers = {}) =>
      command('shed', { method: 'POST', json: { percentage }, headers });
    assert.equal((await shed(100)).status, 401);
    assert.equal((await shed(100, { authorization: 'digest made:up' })).status, 403);
    assert.equal((await shed(101, asSuperuser)).status, 400);
    assert.equal((await shed(50, asSuperuser)).json().connections_shed, 2);
    await fourConnections((now) => now.filter((address) => before.includes(address)).length === 2);
    for (const zk of clients) await zk.exists('/');
    assert.deepEqual(
      clients.map((zk) => zk.sessionId),
      sessions,
    );
  });
  const audit = join(server.dataDirectory, 'audit/zookeeper_audit.log');
  const lines = /made.*shed_connections\tresult=failure\n.*super.*shed_connections\tresult=success/;
  await until('the audit log has both attempts', () => lines.test(readFileSync(audit, 'utf8')));
});

test('with mandatory authentication, the commands with paths need a credential', async (t) => {
  const own = await startAdminServer({
    ...superuserKey,
    'enforce.auth.enabled': 'true',
    'enforce.auth.schemes': 'digest',
    'admin.commandURL': '/zk/admin',
  });
  t.after(() => own.server.stop());
  for (const name of ['dump', 'watches', 'watches_by_path']) {
    const path = `${own.url}/zk/admin/${name}`;
    assert.equal((await request(path)).status, 401);
    assert.equal((await request(path, { headers: asSuperuser })).status, 200);
  }
  assert.equal((await request(`${own.url}/zk/admin/ruok`)).json().error, null);
});

test("the commands of a leader have Java's keys and spaces", async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    voters: ['meerkat', 'meerkat'],
    observers: ['meerkat'],
  });
  const { id } = await ensemble.leader();
  const get = (name: string) => request(`${urlOf(id)}/commands/${name}`);
  // Java orders the fields of `server_stats` differently in each process.
  const linesOf = (text: string) => shapeOf(text).split(/,?\n/).sort();
  for (const [name, expected] of recorded('leader')) {
    assert.deepEqual(linesOf((await get(name)).text), linesOf(expected));
  }
  assert.equal((await request(`${urlOf(3)}/commands/leader`)).json().leader_id, id);
  await (await connect(ensemble.member(3).connectString)).close();
  assert.match((await get('observers')).text, /"requests" : [1-9]/);
  await get('orst');
  assert.match((await get('observers')).text, /"requests" : 0/);
});
