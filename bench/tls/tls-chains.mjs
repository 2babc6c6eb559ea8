// Sends forged certificate chains to a member, and measures how they delay its connected clients.
import { execFileSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { freePort } from '../../tests/support/ports.ts';
import { RawSession } from '../shared/raw-session.mjs';
import { startServer, withDirectory } from '../shared/servers.mjs';
import { readUntil } from '../shared/steady-reads.mjs';
import { milliseconds, printTable } from '../shared/table.mjs';
import { clientOptions, createTlsFiles } from '../shared/tls-files.mjs';

/** Issuers of 1.4 KB: without a penalty, just within `handshakeBytesMax`, OpenSSL's limit. */
const chainLengths = [2, 7, 70];
const attackers = 4;
const attackPauseMs = 50;

/** @param {import('../run.mjs').BenchSettings} settings */
export function tlsChains({ data, seconds }) {
  return withDirectory(data, async (directory) => {
    const { config, user } = createTlsFiles(directory);
    const { key, chain } = forgeChain(directory, Math.max(...chainLengths));
    const ports = { client: await freePort(), election: await freePort() };
    const server = await startMember(directory, config, ports);
    const plain = new RawSession(server.port, 30_000);
    const secure = new RawSession(ports.client, 30_000);
    secure.tls = clientOptions(user);
    /** @type {string[][]} */
    const rows = [];
    const measure = async (/** @type {string[]} */ ...names) => {
      const end = delay(1000 * seconds);
      const both = await Promise.all([plain, secure].map((one) => readUntil([one], end)));
      const figures = both.flatMap((one) => [50, 99, 100].map((at) => one.percentileUs(at)));
      rows.push([...names, ...figures.map(milliseconds)]);
    };
    try {
      await Promise.all([plain.connect(), secure.connect()]);
      await measure('none', '-');
      for (const [name, port] of Object.entries(ports)) {
        for (const length of chainLengths) {
          const context = createSecureContext({ key, cert: chain.slice(0, 1 + length).join('') });
          const stop = new AbortController();
          for (let host = 1; host <= attackers; host++)
            void attack(port, `127.0.${rows.length}.${host}`, context, stop.signal);
          await measure(name, String(length)).finally(() => stop.abort());
        }
      }
    } finally {
      await server.stop();
    }
    printTable(
      `Reads of connected clients while ${attackers} addresses send forged chains for ${seconds} s`,
      ['port', 'issuers', 'plain p50', 'p99', 'max', 'TLS p50', 'p99', 'max'],
      rows,
    );
  });
}

/**
 * Starts the only member of an ensemble with TLS.
 * @param {string} dataDirectory
 * @param {import('../shared/tls-files.mjs').TlsFiles['config']} tls
 * @param {Record<'client' | 'election', number>} ports
 */
async function startMember(dataDirectory, tls, ports) {
  writeFileSync(join(dataDirectory, 'myid'), '1');
  const config = {
    ...tls,
    secureClientPort: ports.client,
    standaloneEnabled: 'false',
    initLimit: 10,
    syncLimit: 5,
    'server.1': `127.0.0.1:${await freePort()}:${ports.election}`,
    sslQuorum: 'true',
    'ssl.quorum.keyStore.location': tls['ssl.keyStore.location'],
    'ssl.quorum.trustStore.location': tls['ssl.trustStore.location'],
  };
  return await startServer({ target: 'meerkat', dataDirectory, config });
}

/**
 * Creates a chain, root last, whose signatures are quick to make and slow to check: the two
 * exponents of its RSA key are swapped. OpenSSL allows that up to 3,072 bits. Needs `openssl`.
 * @param {string} cwd
 * @param {number} length
 */
function forgeChain(cwd, length) {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 3072 });
  const { e = '', d = '', ...rest } = privateKey.export({ format: 'jwk' });
  const swapped = createPrivateKey({ key: { ...rest, e: d, d: e, dp: e, dq: e }, format: 'jwk' });
  writeFileSync(join(cwd, 'key'), swapped.export({ type: 'pkcs8', format: 'pem' }));
  const leafKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const key = leafKey.export({ type: 'pkcs8', format: 'pem' });
  writeFileSync(join(cwd, 'leaf-key'), key);
  /** @type {(name: string, keyFile: string, issuer: number) => string} */
  const issue = (name, keyFile, issuer) => {
    const signer = issuer < 0 ? [] : ['-CA', `${issuer}.pem`, '-CAkey', 'key'];
    const own = ['-key', keyFile, '-subj', `/CN=${name}`, '-out', `${name}.pem`];
    execFileSync('openssl', ['req', '-x509', ...own, ...signer], { cwd });
    return readFileSync(join(cwd, `${name}.pem`), 'utf8');
  };
  const issuers = Array.from({ length }, (_, at) => issue(`${at}`, 'key', at - 1));
  return { key, chain: [issue('leaf', 'leaf-key', length - 1), ...issuers.reverse()] };
}

/**
 * @param {number} port
 * @param {string} localAddress
 * @param {import('node:tls').SecureContext} secureContext
 * @param {AbortSignal} signal
 */
async function attack(port, localAddress, secureContext, signal) {
  while (!signal.aborted) {
    const socket = connect({ host: '127.0.0.1', port, localAddress });
    const secured = connectTls({ socket, secureContext, rejectUnauthorized: false }).resume();
    await new Promise((resolve) => secured.on('error', () => {}).once('close', resolve));
    await delay(attackPauseMs);
  }
}
