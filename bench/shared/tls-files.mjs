// The certificates of the TLS benchmarks: those of `meerkat init`, with P-256 keys.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { meerkatPath } from '../../tests/support/shipped-command.ts';

/** @typedef {ReturnType<typeof createTlsFiles>} TlsFiles */

/** Creates certificates and the settings that use them. @param {string} directory */
export function createTlsFiles(directory) {
  const folder = join(directory, 'certificates');
  execFileSync(process.execPath, [meerkatPath, 'init', folder]);
  const user = join(folder, 'clients', 'admin');
  const clientConfiguration = join(folder, 'bench.properties');
  const properties = [
    'zookeeper.client.secure=true',
    `zookeeper.ssl.keyStore.location=${join(user, 'client.pem')}`,
    `zookeeper.ssl.trustStore.location=${join(user, 'ca.pem')}`,
  ];
  writeFileSync(clientConfiguration, properties.join('\n'));
  // ZooKeeper 3.8.0 has no TLS 1.3, so both servers use 1.2, with the same cipher.
  const config = {
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    secureClientPortAddress: '127.0.0.1',
    'ssl.keyStore.location': join(folder, 'zk1', 'server.pem'),
    'ssl.trustStore.location': join(folder, 'zk1', 'clients-ca.pem'),
    'ssl.enabledProtocols': 'TLSv1.2',
    'ssl.ciphersuites': 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  };
  return { user, clientConfiguration, config };
}

/**
 * Options of `tls.connect` with the certificate of a user. The server is not verified, because that
 * would take processor time from it.
 * @param {string} user its directory
 * @returns {import('node:tls').ConnectionOptions}
 */
export function clientOptions(user) {
  const own = readFileSync(join(user, 'client.pem'));
  // A hello that offers TLS 1.3 costs a key pair, which these servers would not use.
  const secureContext = createSecureContext({ key: own, cert: own, ca: [], maxVersion: 'TLSv1.2' });
  return { secureContext, rejectUnauthorized: false };
}
