import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { pki, TlsServer } from '../../support/security/tls-server.ts';

/* A load balancer sends the PROXY protocol to a port. The log has to name it. */

const headers = {
  1: Buffer.from('PROXY TCP4 192.0.2.1 192.0.2.2 5000 2181\r\n'),
  2: Buffer.from('0d0a0d0a000d0a515549540a2111000cc0000201c000020213880885', 'hex'),
};

for (const [version, header] of Object.entries(headers)) {
  for (const hasTls of [false, true]) {
    const ports = `the ports ${hasTls ? 'with' : 'without'} TLS`;
    peerTest(`${ports} name version ${version} of the PROXY protocol`, ['openssl'], async (t) => {
      const { server, quorum, election, admin } = await startMember(t, hasTls);
      const client = hasTls ? server.tlsPort : server.running.port;
      for (const port of [client, election, quorum, admin]) {
        const socket = server.dialPlain(port).resume();
        socket.write(header);
        await server.untilLogged(/header of the PROXY protocol/);
        if (!socket.closed) await once(socket, 'close');
      }
    });
  }
}

/** Starts the leader of an ensemble of one. */
async function startMember(t: TestContext, hasTls: boolean) {
  const [quorum, election, admin] = [await freePort(), await freePort(), await freePort()];
  const server = await TlsServer.start(t, {
    'server.1': `127.0.0.1:${quorum}:${election}`,
    standaloneEnabled: false,
    initLimit: 10,
    syncLimit: 5,
    sslQuorum: hasTls,
    ...pki().server.settings('ssl.quorum.'),
    'admin.enableServer': true,
    'admin.serverAddress': '127.0.0.1',
    'admin.serverPort': admin,
    'admin.forceHttps': hasTls,
  });
  await server.session();
  await server.running.consoleUrl;
  return { server, quorum, election, admin };
}
