/**
 * Records the packets between learners and a leader of a Java ensemble, as fixtures for the unit
 * tests: packages/engine/src/replication/testdata/java-3.8.0/*.json. Run manually, after a build,
 * on a machine with the peers: node tests/capture/capture-learner-streams.ts
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, type ZooKeeper } from '@meerkat/client';
import { adler32, logFileName } from '@meerkat/engine';
import { asZxid, JuteWriter, OpCode, writeSetDataTxn, writeTxnHeader } from '@meerkat/protocol';
import { LearnerRecorder, type RecordedPacket } from '../support/learner-recorder.ts';
import { repositoryRoot } from '../support/paths.ts';
import { javaZooKeeperVersion } from '../support/peers.ts';
import { freePort } from '../support/ports.ts';
import { RecordingProxy } from '../support/recording-proxy.ts';
import { encodeRequest } from '../support/requests.ts';
import { parseConfig, ServerProcess } from '../support/server-process.ts';
import { until } from '../support/until.ts';
import { RawConnection } from '../support/wire.ts';

const target = join(repositoryRoot, 'packages/engine/src/replication/testdata/java-3.8.0');
mkdirSync(target, { recursive: true });

const ports = await Promise.all(Array.from({ length: 8 }, freePort));
const leaderPort = ports[4] ?? 0;
const recorder = await LearnerRecorder.start(leaderPort);
const observing = await LearnerRecorder.start(leaderPort);
const follower = await member(1, recorder.port);
const other = await member(2, leaderPort);
const leader = await member(3, leaderPort);
const observer = await member(4, observing.port);
try {
  other.start();
  leader.start();
  await Promise.all([other.untilMode('follower'), leader.untilMode('leader')]);
  const zk = await connect(leader.connectString, { sessionTimeoutMs: 20_000 });
  await captureFollower(zk);
  await captureObserver(zk);
  await captureReconfiguration(zk);
  await zk.close();
} finally {
  for (const each of [follower, other, leader, observer]) await each.kill();
  recorder.close();
  observing.close();
}

async function captureFollower(zk: ZooKeeper): Promise<void> {
  await zk.create('/a', 'first');
  await zk.create('/a/b', 'second', { acl: [{ perms: 1, scheme: 'ip', id: '10.0.0.1' }] });
  await zk.create('/mine', null, { mode: 'ephemeral' });
  recorder.step = 'nothing on disk';
  await startFollower();
  write('snap', 'A follower with nothing on disk gets a snapshot', recorder.take());

  await serve(zk);
  write('serving', 'A follower that serves clients', recorder.take());

  await follower.kill();
  recorder.take();
  recorder.step = 'nothing new';
  await startFollower();
  write('empty-diff', 'A follower that lacks nothing', recorder.take());

  await follower.kill();
  recorder.take();
  recorder.step = 'three transactions behind';
  for (const data of ['x', 'y', 'z']) await zk.setData('/a', data);
  await startFollower();
  write('diff', 'A follower that lacks three transactions', recorder.take());

  await follower.kill();
  recorder.take();
  recorder.step = 'one transaction ahead';
  const { mzxid } = (await zk.getData('/a')).stat;
  addTransaction(Number(mzxid) + 1);
  await startFollower();
  write('trunc', 'A follower with a transaction that no member else has', recorder.take());
}

/** All packets while clients are served. */
async function serve(zk: ZooKeeper): Promise<void> {
  const proxy = await RecordingProxy.start(follower.port);
  recorder.step = 'a client opens a session';
  const client = await connect(`127.0.0.1:${proxy.port}`, { sessionTimeoutMs: 20_000 });
  recorder.step = 'it writes';
  await client.create('/f', 'data');
  await client.setData('/f', 'more');
  recorder.step = 'it fails to write';
  await client.create('/f').catch(() => {});
  recorder.step = 'it writes with one more identity';
  await client.addAuth('digest', 'user:secret');
  await client.create('/f/mine', null, { acl: [{ perms: 31, scheme: 'auth', id: '' }] });
  recorder.step = 'sync';
  await client.sync('/f');
  recorder.step = 'a client of another member writes';
  await zk.setData('/f', 'from elsewhere');
  recorder.step = 'pings with sessions';
  await until('the packet has passed', () => recorder.has('learner', 'PING'));
  recorder.step = 'it comes back on a new connection';
  proxy.cut();
  await until('the packet has passed', () => recorder.has('leader', 'REVALIDATE'));
  await client.getData('/f');
  recorder.step = 'a client opens and closes a session';
  const closed = await RawConnection.connect(follower.port);
  const session = closed.credentials;
  closed.send(encodeRequest(1, OpCode.closeSession));
  await closed.nextBytes();
  recorder.step = 'it asks for the session again';
  await (await RawConnection.open(follower.port)).handshake({ session }).catch(() => {});
  recorder.step = 'it closes its session';
  await client.close();
  recorder.step = 'nothing';
  await delay(600);
  proxy.close();
}

async function captureObserver(zk: ZooKeeper): Promise<void> {
  observing.step = 'nothing on disk';
  await startObserver();
  observing.step = 'a client of another member writes';
  await zk.setData('/a', 'for the observer');
  await until('the packet has passed', () => observing.has('leader', 'INFORM'));
  observing.step = 'a client of the observer writes';
  const client = await connect(observer.connectString, { sessionTimeoutMs: 20_000 });
  await client.setData('/a', 'by the observer');
  await client.sync('/a');
  await client.close();
  write('observer', 'An observer gets a snapshot, and serves', observing.take());
  await observer.kill();
  observing.take();
  observing.step = 'two transactions behind';
  for (const data of ['v', 'w']) await zk.setData('/a', data);
  await startObserver();
  write('observer-diff', 'An observer that lacks two transactions', observing.take());
}

async function captureReconfiguration(zk: ZooKeeper): Promise<void> {
  recorder.take();
  observing.take();
  recorder.step = 'a reconfiguration';
  observing.step = recorder.step;
  await zk.reconfig({ joining: 'server.5=10.0.0.5:2888:3888:observer;2181' });
  await until('the packet has passed', () => recorder.has('leader', 'COMMITANDACTIVATE'));
  await until('the packet has passed', () => observing.has('leader', 'INFORMANDACTIVATE'));
  write('reconfiguration', 'A follower when a member is added', recorder.take());
  write('observer-reconfiguration', 'An observer when a member is added', observing.take());
}

/**
 * All members have the same configuration, except that the recorded learner has the address of its
 * recorder for the leader. The version prevents the learner from replacing this configuration by
 * the leader's.
 */
async function member(id: number, portOfLeader: number): Promise<ServerProcess> {
  const lines = [1, 2, 3, 4].map((each, index) => {
    const quorumPort = each === 3 ? portOfLeader : ports[2 * index];
    const role = each === 4 ? 'observer' : 'participant';
    return `server.${each}=127.0.0.1:${quorumPort}:${ports[2 * index + 1]}:${role}`;
  });
  const config = { ...parseConfig(lines), version: 1, reconfigEnabled: 'true', skipACL: 'yes' };
  return new ServerProcess(await freePort(), { target: 'java', id, config });
}

async function startFollower(): Promise<void> {
  follower.start();
  await follower.untilMode('follower');
  await until('the packet has passed', () => recorder.has('leader', 'UPTODATE'));
  await until('the packet has passed', () => recorder.has('learner', 'PING'));
}

async function startObserver(): Promise<void> {
  observer.start();
  await observer.untilMode('observer');
  await until('the packet has passed', () => observing.has('learner', 'PING'));
}

/** A log file with one transaction, like that of a leader that failed before replicating it. */
function addTransaction(zxid: number): void {
  const body = new JuteWriter();
  const header = { clientIdHi: 0, clientIdLo: 1, cxid: 1, zxid: asZxid(zxid), time: Date.now() };
  writeTxnHeader(body, { ...header, type: OpCode.setData });
  writeSetDataTxn(body, { path: '/a', data: Uint8Array.of(1), version: 99 });
  const file = new JuteWriter();
  file.writeInt(0x5a4b4c47);
  file.writeInt(2);
  file.writeLong(0, 0);
  file.writeInt(0);
  file.writeInt(adler32(body.written()) | 0);
  file.writeBuffer(body.written());
  file.writeByte(0x42);
  writeFileSync(
    join(follower.dataDirectory, 'version-2', logFileName(asZxid(zxid))),
    file.written(),
  );
}

function write(name: string, description: string, packets: readonly RecordedPacket[]): void {
  const lines = withoutRepeatedPings(packets).map((packet) => `    ${JSON.stringify(packet)}`);
  const text = `{
  "description": ${JSON.stringify(description)},
  "members": ${JSON.stringify(javaZooKeeperVersion().split('\n').at(-1))},
  "packets": [
${lines.join(',\n')}
  ]
}
`;
  writeFileSync(join(target, `${name}.json`), text);
  process.stdout.write(`${name}.json: ${lines.length} packets\n`);
}

/** Without sessions, one ping in each direction is enough. */
function withoutRepeatedPings(packets: readonly RecordedPacket[]): readonly RecordedPacket[] {
  const seen = new Set<string>();
  return packets.filter(({ step, from, kind, hex }) => {
    if (kind !== 'PING') return true;
    const key = `${step} ${from} ${hex}`;
    const isNew = !seen.has(key);
    seen.add(key);
    return isNew;
  });
}
