import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type TestContext, test } from 'node:test';
import { runProgramOk } from '../../support/child-processes.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { Daemon } from '../../support/release/image/daemon.ts';
import { readDeployFile } from '../../support/release/image/image.ts';
import { createHost } from '../../support/release/image/network.ts';
import { until } from '../../support/until.ts';

/* Runs the hook with which a pod of the chart waits for the permit to stop. */

const [, hook = ''] =
  /before-stop\.sh: \|\n(.*?done)/s.exec(readDeployFile('kubernetes/meerkat.yaml')) ?? [];

/** The script prints 1 if the hook has waited for its whole limit, and 0 if it has ended before. */
function scriptWith(functions: string, text = hook): string {
  return `hostname() { :; }
    sleep() { ((SECONDS += 5)); }
    ${functions}
    (${text}) >/dev/null; echo $?`;
}

/** A member that gives no permit. `code` is that of curl when it asks whether it is ready. */
function memberWith(code: number): string {
  return `curl() { [[ $* == */ready ]] && return ${code} || return 22; }`;
}

test('a pod waits for its permit while its member serves or is slow, and not otherwise', async () => {
  const endingOf = async (code: number) =>
    (await runProgramOk('bash', ['-c', scriptWith(memberWith(code))])).stdout.trim();
  const [served, timedOut, unready, refused] = [0, 28, 22, 7];
  const endings = await Promise.all([served, timedOut, unready, refused].map(endingOf));
  assert.deepEqual(endings, ['1', '1', '0', '0']);
});

peerTest('a pod asks its member, and no proxy', ['curl'], async (t) => {
  const member = await listen(t, (url) => (url === '/health/ready' ? 200 : 503));
  const proxy = await listen(t, () => 502);
  const script = scriptWith('', hook.replaceAll('127.0.0.1:8080', member.address));
  const curlHome = temporaryDirectory('home');
  writeFileSync(`${curlHome}/.curlrc`, `proxy = ${proxy.address}\n`);
  const variables: Record<string, string>[] = [
    { http_proxy: proxy.address },
    { ALL_PROXY: proxy.address },
    { CURL_HOME: curlHome },
  ];
  for (const each of variables) {
    const env = { ...each, no_proxy: 's3', NO_PROXY: 's3' };
    assert.equal((await runProgramOk('bash', ['-c', script], { env })).stdout, '1\n');
  }
  assert.deepEqual(proxy.requests, []);
});

peerTest(
  'a pod stops without the permit after its service is deleted, but not when DNS fails',
  ['network-namespaces'],
  async (t) => {
    const [noAddress, failure, noSuchName, refusal] = [0, 2, 3, 5];
    assert.equal(await endingWithNameServer(t, [noSuchName]), '0');
    for (const codes of [[noAddress], [failure], [refusal], [noSuchName, noAddress], []])
      assert.equal(await endingWithNameServer(t, codes), '1', `codes ${codes.join()}`);
  },
);

async function listen(t: TestContext, statusOf: (url: string) => number) {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    response.writeHead(statusOf(url)).end();
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { address: `127.0.0.1:${port}`, requests };
}

/** @param codes the response codes of the name server, in turn. Without any, it does not run */
async function endingWithNameServer(t: TestContext, codes: readonly number[]): Promise<string> {
  const host = await createHost(t);
  if (codes.length > 0) {
    // A lookup has two queries: for IPv4 and for IPv6.
    const program = `const socket = require('node:dgram').createSocket('udp4');
      let count = 0;
      socket.on('message', (query, { port, address }) => {
        query.writeUInt16BE(0x8180 | [${codes.join()}][(count++ >> 1) % ${codes.length}], 2);
        socket.send(query, port, address);
      });
      socket.bind(53, '127.0.0.1', () => console.log('listening'));`;
    const server = new Daemon(t, host, [process.execPath, '-e', program]);
    await until('the name server listens', () => server.log.includes('listening'));
  }
  const cwd = temporaryDirectory('etc');
  writeFileSync(`${cwd}/resolv.conf`, 'nameserver 127.0.0.1\n');
  writeFileSync(`${cwd}/nsswitch.conf`, 'hosts: files dns\n');
  const script = scriptWith(`${memberWith(0)}
    for file in *.conf; do mount --bind $file /etc/$file || exit; done
    hostname() { echo meerkat-peers.default.svc.cluster.local; }
    sleep() { ((SECONDS += 3)); }`);
  const command = [host.enter, 'unshare', '--mount', 'bash', '-c', script];
  return (await runProgramOk('nsenter', command, { cwd })).stdout.trim();
}
