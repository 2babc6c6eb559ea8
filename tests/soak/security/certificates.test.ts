import assert from 'node:assert/strict';
import { connect as connectTcp } from 'node:net';
import type { TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { chainRows } from '../../support/security/certificates/chain-rows.ts';
import { JavaVerifier } from '../../support/security/certificates/java-verifier.ts';
import {
  clientOptionsOf,
  listenAsPeer,
  peerOptions,
} from '../../support/security/certificates/parties.ts';
import {
  keytoolStoreRows,
  opensslStoreRows,
} from '../../support/security/certificates/store-rows.ts';
import {
  accepted,
  outcomeOf,
  type Row,
  type SetUp,
  settingsOf,
  setUpOf,
} from '../../support/security/certificates/table.ts';
import { LoneLeader } from '../../support/security/lone-leader.ts';
import { pki, TlsServer } from '../../support/security/tls-server.ts';

/*
 * The table of certificates against Java, and against Meerkat's server, member, client and shell.
 */

const rows = [...chainRows, ...opensslStoreRows, ...keytoolStoreRows];

/** Java's two ways to check names differ. A certificate counts as accepted if either accepts it. */
async function checkJava(java: JavaVerifier, row: Row, setUp: SetUp): Promise<void> {
  const settings = settingsOf(setUp, '');
  const { peer } = setUp;
  const { host = '127.0.0.1' } = row;
  const expect = (role: 'client' | 'server', ...outcomes: string[]): void => {
    const expected = row.java ? row.java === 'accepts' : outcomeOf(row, role) === accepted;
    assert.equal(outcomes.includes('accepted'), expected, `Java on a ${role}: ${outcomes.join()}`);
  };
  expect(
    'server',
    await java.asClient(settings, peer, host),
    await java.asClient({ ...settings, 'fips-mode': false }, peer, host),
  );
  if (row.host !== undefined) return;
  expect('client', await java.asServer(settings, peer));
  expect('client', await java.asMember(settings, peer));
}

/** A store that cannot be used prevents the start. Then its message is the outcome. */
function orRefused<Started>(start: Promise<Started>, outcome: RegExp): Promise<Started | null> {
  return start.catch((error: unknown) => {
    assert.match(errorText(error), outcome);
    return null;
  });
}

async function checkServer(t: TestContext, row: Row, setUp: SetUp): Promise<void> {
  const outcome = outcomeOf(row, 'client');
  const server = await orRefused(TlsServer.start(t, settingsOf(setUp, 'ssl.')), outcome);
  const peer = peerOptions(setUp.peer);
  await (outcome === accepted ? server?.admits(peer) : server?.refuses(peer, outcome));
}

async function checkMember(t: TestContext, row: Row, setUp: SetUp): Promise<void> {
  const { host = 'localhost', refusal = accepted } = row;
  const outcome = row.host === undefined ? outcomeOf(row, 'client') : refusal;
  const settings = {
    ...settingsOf(setUp, 'ssl.quorum.'),
    sslQuorum: true,
    'server.3': `${host}:2:3:observer`,
  };
  const leader = await orRefused(LoneLeader.start(t, settings), outcome);
  const peer = peerOptions(setUp.peer);
  if (outcome === accepted) await leader?.assertAdmits(3, peer);
  else await leader?.assertRefuses(3, peer, outcome);
}

/**
 * A refusal is not final for a client, so only a time limit ends its attempts. The limit grows if a
 * slow machine has not completed a handshake within it.
 */
async function checkDialling(
  row: Row,
  attempt: (timeoutMs: number) => Promise<string>,
): Promise<void> {
  const expected = outcomeOf(row, 'server');
  let outcome = '';
  for (const timeoutMs of expected === accepted ? [60_000] : [1000, 4000, 16_000]) {
    outcome = await attempt(timeoutMs);
    if (/^accepted$|is refused|cannot be used/.test(outcome)) break;
  }
  assert.match(outcome, expected);
}

function runClient(row: Row, setUp: SetUp, port: number, timeoutMs: number): Promise<string> {
  const options = { tls: clientOptionsOf(setUp, row.host), connectTimeoutMs: timeoutMs };
  return connect(`127.0.0.1:${port}`, options).then(
    (client) => client.close().then(() => 'accepted'),
    errorText,
  );
}

/** Makes every name in a process stand for 127.0.0.1. */
const loopbackNames = `data:text/javascript,${encodeURIComponent(
  `import dns from 'node:dns'; const { lookup } = dns;
  dns.lookup = (_, ...rest) => lookup('127.0.0.1', ...rest);`,
)}`;

async function runShell(row: Row, setUp: SetUp, port: number, timeoutMs: number): Promise<string> {
  const settings = { 'client.secure': true, ...settingsOf(setUp, 'ssl.') };
  const flags = Object.entries(settings).map(([key, value]) => `-Dzookeeper.${key}=${value}`);
  const server = ['-server', `${row.host ?? '127.0.0.1'}:${port}`];
  const { stdout, stderr } = await runMeerkat(
    ['shell', ...server, '-timeout', String(timeoutMs), ...flags, 'ls', '/'],
    { env: { NODE_OPTIONS: `--import=${loopbackNames}` } },
  );
  return stdout.includes('[zookeeper]') ? 'accepted' : stderr;
}

peerTest(
  'server, member, client and shell check certificates and stores as Java does',
  ['openssl', 'keytool', 'java', 'zookeeper.jar', 'jks-js'],
  async (t) => {
    const hosts = rows.flatMap(({ host }) => host ?? []);
    const java = await JavaVerifier.start(t, hosts);
    const behind = await TlsServer.start(t);
    for (const row of rows) {
      await t.test(row.name, async (rowTest) => {
        const setUp = setUpOf(row);
        await checkJava(java, row, setUp);
        await checkServer(rowTest, row, setUp);
        await checkMember(rowTest, row, setUp);
        const port = await listenAsPeer(rowTest, setUp.peer, (socket) => {
          socket.pipe(behind.dialPlain()).pipe(socket);
        });
        await Promise.all(
          [runClient, runShell].map((run) =>
            checkDialling(row, (timeoutMs) => run(row, setUp, port, timeoutMs)),
          ),
        );
      });
    }
  },
  { timeoutMs: 1_200_000 },
);

peerTest(
  'a member that Java finds only by reverse DNS needs its name in the configuration',
  ['openssl', 'java', 'zookeeper.jar'],
  async (t) => {
    const { authority, server } = pki();
    const { tls } = authority.issue('member', { hosts: ['localhost', '127.0.0.2'] });
    const java = await JavaVerifier.start(t);
    const inJava = (allowReverseDnsLookup: boolean): Promise<string> =>
      java.asMember({ ...server.settings(''), 'fips-mode': false, allowReverseDnsLookup }, tls);
    assert.equal(await inJava(true), 'accepted');
    assert.match(await inJava(false), /reverse lookup is disabled/);
    const settings = { ...server.settings('ssl.quorum.'), sslQuorum: true };
    const leader = await LoneLeader.start(t, { ...settings, 'server.3': '127.0.0.1:2:3:observer' });
    await leader.assertRefuses(3, tls, /put a name of the certificate into that line.*reverse DNS/);
    await leader.assertAdmits(1, tls);
  },
);

peerTest('a client may take 7 seconds to begin its handshake', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, {
    'ssl.handshakeDetectionTimeoutMillis': null,
    'nio.sessionlessCnxnTimeout': null,
  });
  const socket = connectTcp(server.tlsPort, '127.0.0.1');
  await delay(7000);
  await server.admits({ ...pki().alice.tls, socket });
});
