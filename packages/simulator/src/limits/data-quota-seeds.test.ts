/**
 * Each seed draws a quota and a leak, and crashes members while the leak runs. The promises: the
 * size is the same on all members, nothing is refused below the quota, the data stays within the
 * reserve, another client gets its lock, and an operator can write.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateFlag, ErrorCode, OpCode } from '@meerkat/protocol';
import { pick, SeededRandom } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { superCredentials } from '../model/model-reconfig.ts';
import {
  acl,
  auth,
  create,
  ephemeral,
  exists,
  multi,
  type Operation,
  remove,
  setData,
} from '../model/operations.ts';
import { forEachSeed } from '../testing/seed-range.ts';

test('a leak stays within the quota of an ensemble, whichever member leads', () => {
  forEachSeed('QUOTA_SEEDS', 40, run);
});

/** The block for the name and the 5,000 bytes of `/probe`, and the znode itself. */
const probeBytes = 5120 + 64;

function run(seed: number): void {
  const random = new SeededRandom(seed);
  const quotaBytes = 100_000 + random.below(300_000);
  const cluster = new ScriptedCluster({
    seed,
    latencyMs: [1, 1 + random.below(5)],
    diskLatencyMs: random.below(3) / 2,
    snapCount: 20 + random.below(400),
    earlyCommits: random.percent(40),
  });
  const start = (): void => {
    cluster.start();
    for (const { id, replica } of cluster.members) replica?.state.quotas.data.set(quotaBytes, id);
  };
  const connect = () => cluster.open(pick(random, cluster.members));
  const sizeBytes = (): number => {
    const zxids = () => cluster.members.map(({ replica }) => replica?.state.lastProcessedZxid);
    cluster.until(() => new Set(zxids()).size === 1);
    const sizes = cluster.members.map(({ replica }) => replica?.state.tree.dataBytes ?? 0);
    assert.equal(new Set(sizes).size, 1, `the members count ${sizes.join()}`);
    return sizes[0] as number;
  };
  start();
  const bytesMax = pick(random, [600, 3000, 20_000]);
  const leak = drawLeak(random, bytesMax);
  let [leaker, count, refusals] = [connect(), 0, 0];
  leaker.call(...create('/leak'));
  leaker.call(...create('/locks'));
  for (let step = 0; refusals < 6; step++) {
    assert.ok(step < 1000, 'the leak is refused');
    for (let i = random.below(2e5 / bytesMax); i >= 0; i--) leaker.send(...leak(count++));
    leaker.call(...exists('/'));
    const beforeBytes = sizeBytes();
    assert.ok(beforeBytes < 1.0625 * quotaBytes, `the data has ${beforeBytes} of ${quotaBytes}`);
    const other = connect();
    const { err } = other.call(...create('/probe', { data: new Uint8Array(5000) }));
    const fits = beforeBytes + probeBytes <= quotaBytes;
    assert.equal(err, fits ? ErrorCode.ok : ErrorCode.apiError, `${beforeBytes} of ${quotaBytes}`);
    if (fits) other.call(...remove('/probe'));
    if (beforeBytes + 2 * bytesMax + probeBytes > quotaBytes) refusals++;
    assert.equal(other.call(...ephemeral('/locks/lock')).err, ErrorCode.ok, 'the lock');
    other.call(...auth('digest', superCredentials), -4);
    assert.equal(other.call(...create('/rule')).err, ErrorCode.ok, 'the operator');
    other.call(...remove('/rule'));
    other.call(OpCode.closeSession);
    if (!random.percent(15)) continue;
    for (let i = 0; i < 20; i++) leaker.send(...leak(count++));
    cluster.advance(random.below(10));
    cluster.crash([random.percent(50) ? cluster.leader : pick(random, cluster.members)]);
    // Until the others have noticed it, they take clients that they cannot serve.
    cluster.advance(1000);
    start();
    leaker = connect();
  }
}

function drawLeak(random: SeededRandom, bytesMax: number): (n: number) => Operation {
  const data = () => new Uint8Array(random.below(bytesMax));
  const spread = (n: number) => `/leak/${(n + 1).toString(2).split('').join('/')}`;
  const own = (n: number) => [...acl('world', 'anyone'), ...acl('digest', `${n}:h`)];
  const container = { type: OpCode.createContainer, flags: CreateFlag.container };
  return pick(random, [
    (n: number) => create(`/leak/${n}`, { data: data() }),
    (n: number) => create(n % 2 === 0 ? `/leak/${n}` : spread(n >> 1), { data: data() }),
    (n: number) => ephemeral(`/leak/${n}`, { data: data() }),
    (n: number) => create(`/leak/${n}`, { data: data(), ...container }),
    (n: number) => create(`/leak/${n}`, { data: data(), acl: own(n) }),
    (n: number) => multi([create(`/leak/${n}`), setData(`/leak/${n}`, data())]),
  ]);
}
