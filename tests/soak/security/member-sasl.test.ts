import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { DigestMd5Client, encodeQuorumAuth, QuorumAuthStatus } from '@meerkat/protocol';
import { temporaryDirectory } from '../../support/paths.ts';
import {
  electionHello,
  LoneLeader,
  leaderInfoType,
  nextBytes,
  observerInfo,
  type Settings,
} from '../../support/security/lone-leader.ts';
import { digestJaas, requiredSasl } from '../../support/security/secured-ensemble.ts';

const { inProgress, success } = QuorumAuthStatus;
const firstPacket = encodeQuorumAuth(inProgress, new Uint8Array(0));
const errorPacket = Buffer.from('5f2435013501edccffffffff00000000', 'hex');
const optional = { 'quorum.auth.serverRequireSasl': false };
const jaasFile = join(temporaryDirectory('jaas'), 'jaas.conf');

function start(t: TestContext, settings: Settings = {}): Promise<LoneLeader> {
  writeFileSync(jaasFile, digestJaas('secret'), { mode: 0o600 });
  return LoneLeader.start(t, {
    ...requiredSasl,
    'java.security.auth.login.config': jaasFile,
    ...settings,
  });
}

/** Answers the challenge on a socket, and returns the server's last packet. */
async function respond(socket: Socket, password: string): Promise<Buffer | null> {
  const service = { realm: 'zk-quorum-sasl-md5', uri: 'zookeeper-quorum/zk-quorum-sasl-md5' };
  const client = new DigestMd5Client(service, { username: 'member', password }, 'nonce');
  client.step(new Uint8Array(0));
  const challenge = (await nextBytes(socket)) ?? assert.fail('there is no challenge');
  socket.write(encodeQuorumAuth(inProgress, client.step(challenge.subarray(16)).token));
  return await nextBytes(socket);
}

test('a wrong password gets the error packet of Java, and does not replace the link of a member', async (t) => {
  const leader = await start(t);
  const hello = Buffer.concat([electionHello(3), firstPacket]);
  const member = leader.dial('election', hello);
  assert.equal((await respond(member, 'secret'))?.readInt32BE(8), success);
  await leader.untilLogged(/election link with server 3: plain with SASL/);
  const intruder = leader.dial('election', hello);
  assert.deepEqual(await respond(intruder, 'guess'), errorPacket);
  assert.equal(await nextBytes(intruder), null);
  await leader.assertRefuses(3, undefined, /does not use SASL.*learnerRequireSasl/);
  assert.equal(member.destroyed, false);
});

test('a changed password applies without a restart, and a broken file changes nothing', async (t) => {
  const leader = await start(t);
  writeFileSync(jaasFile, digestJaas('next'));
  await leader.untilLogged(/reloaded the credentials of members/);
  writeFileSync(jaasFile, 'QuorumServer {');
  await leader.untilLogged(/former credentials of members stay in use/);
  assert.match(await leader.mntr(), /^zk_meerkat_quorum_sasl_reload_failed\t1$/m);
  assert.deepEqual(await respond(leader.dial('quorum', firstPacket), 'secret'), errorPacket);
  const member = leader.dial('quorum', firstPacket);
  await respond(member, 'next');
  member.write(observerInfo(3));
  assert.equal((await nextBytes(member))?.readInt32BE(0), leaderInfoType);
});

test('garbage, TLS and an oversized token are refused', async (t) => {
  const leader = await start(t);
  const cases = [
    ['quorum', '5f'.repeat(200_000), /no SASL packet/],
    ['quorum', '5f2435013501edcc000000007fffffff', /a token of 2147483647 bytes/],
    ['quorum', '160301', /it uses TLS/],
    ['election', 'ab'.repeat(8), /first message is malformed/],
  ] as const;
  for (const [port, hex, reason] of cases) {
    leader.dial(port, Buffer.from(hex, 'hex'));
    await leader.untilLogged(reason);
  }
});

test('a peer that is silent after its hello is closed only if SASL is required', async (t) => {
  const strict = await start(t, { quorumCnxnTimeoutMs: 50 });
  assert.equal(await nextBytes(strict.dial('election', electionHello(3))), null);
  await strict.untilLogged(/has not authenticated in time/);
  const lenient = await start(t, { ...optional, quorumCnxnTimeoutMs: 1000 });
  assert.notEqual(await nextBytes(lenient.dial('election', electionHello(3))), null);
});

test('optional SASL admits a peer without it, but not one that fails', async (t) => {
  const leader = await start(t, optional);
  await leader.untilLogged(/members without SASL are admitted/);
  await leader.assertAdmits(3);
  const peer = leader.dial('quorum', firstPacket);
  await respond(peer, 'guess');
  assert.equal(await nextBytes(peer), null);
});

test('a dialled server that reports success without knowing the password is refused', async (t) => {
  const leader = await start(t, optional);
  const challenge = 'realm="zk-quorum-sasl-md5",nonce="1",charset=utf-8,algorithm=md5-sess';
  await leader.listenAsServer1(
    createServer((socket) => {
      socket
        .on('error', () => {})
        .resume()
        .write(encodeQuorumAuth(success, Buffer.from(challenge)));
    }),
  );
  leader.dial('election', electionHello(1)).end();
  await leader.untilLogged(/cannot connect to server 1 .* has not proved its own identity/);
});

test('settings that cannot take effect prevent the start', async (t) => {
  const cases = [
    [
      { 'quorum.auth.enableSasl': false, 'java.security.auth.login.config': '' },
      /needs quorum.auth.enableSasl=true/,
    ],
    [{ 'quorum.auth.learnerRequireSasl': false }, /needs quorum.auth.learnerRequireSasl=true/],
    [{ 'java.security.auth.login.config': '' }, /needs a JAAS file/],
    [{ 'quorum.auth.server.saslLoginContext': 'Accepting' }, /no section/],
    [{ 'quorum.auth.learner.saslLoginContext': 'Dialling' }, /no section/],
    [{ 'fips-mode': true }, /fips-mode forbids DIGEST-MD5/],
    [{ 'kerberos.canonicalizeHostNames': true }, /reverse DNS/],
  ] as const;
  for (const [settings, message] of cases) await assert.rejects(start(t, settings), message);
});
