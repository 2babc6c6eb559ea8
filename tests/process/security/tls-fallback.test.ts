import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { connect as connectTls } from 'node:tls';
import { connect } from '@meerkat/client';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { withoutHandlePart } from '../../support/security/lacking-node.ts';
import { issueCertificates, untilLogged } from '../../support/security/secured-ensemble.ts';
import { ask, pki } from '../../support/security/tls-server.ts';
import { ServerProcess } from '../../support/server-process.ts';

/* Servers on a Node.js that lacks private parts of its sockets. */

const warning = /Cannot pass a handshake to OpenSSL.*ordinary TLS sockets/g;
const value = randomBytes(900_000);

for (const [part, ioThreads] of [
  [null, 1],
  ['receive', 0],
  ['receive', 1],
  ['fd', 1],
  ['readStop', 1],
] as const) {
  const name = `all TLS ports serve and keep their limit if Node.js lacks ${part ?? 'nothing'} (ioThreads=${ioThreads})`;
  peerTest(name, ['openssl'], async (t) => {
    const [securePort, adminPort] = [await freePort(), await freePort()];
    const { tls } = pki().alice;
    const server = await ServerProcess.start({
      target: 'meerkat',
      environment: part === null ? {} : withoutHandlePart(part),
      config: {
        ...pki().server.settings('ssl.'),
        ...pki().server.settings('ssl.quorum.'),
        ...adminKeys(adminPort),
        'admin.forceHttps': 'true',
        'client.portUnification': 'true',
        secureClientPort: securePort,
        secureClientPortAddress: '127.0.0.1',
        ioThreads,
      },
    });
    t.after(() => server.kill());
    const dial = (port: number, cert = tls.cert) =>
      connectTls({ ...tls, host: server.host, port, cert }).on('error', () => {});
    for (const port of [securePort, server.port]) {
      const zk = await connect(`${server.host}:${port}`, { tls });
      t.after(() => zk.close());
      assert.match(JSON.stringify(await zk.whoAmI()), /CN=alice/);
      const { data } = await zk.getData(await zk.create(`/${port}`, value));
      assert.ok(data !== null && value.equals(data));
    }
    const request = 'GET /commands/ruok HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n';
    assert.match(await ask(dial(adminPort), request), /^HTTP\/1.1 200/);
    assert.equal(await ask(dial(securePort, tls.cert + tls.ca.repeat(50)), 'ruok'), '');
    await untilLogged(server, /raise ssl.handshakeBytesMax/);
    assert.equal(server.log.match(warning)?.length ?? 0, part === null ? 0 : 1);
    const losesThreads = part === 'fd' || part === 'readStop';
    assert.equal(/Cannot start an I\/O thread: Node.js/.test(server.log), losesThreads);
    assert.doesNotMatch(server.log, /thread has failed/);
  });
}

peerTest(
  'members without the private parts replicate over TLS, and warn',
  ['openssl'],
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'meerkat'],
      config: { sslQuorum: 'true' },
      memberOptions: () => ({ environment: withoutHandlePart('receive') }),
    });
    issueCertificates(ensemble);
    await ensemble.start();
    const zk = await connect((await ensemble.follower()).connectString);
    t.after(() => zk.close());
    const { data } = await zk.getData(await zk.create('/a', value));
    assert.ok(data !== null && value.equals(data));
    for (const { log } of ensemble.members) assert.equal(log.match(warning)?.length, 1);
  },
);
