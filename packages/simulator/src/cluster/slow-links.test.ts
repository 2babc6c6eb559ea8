/** The clients of a member that receives a burst of writes through a slow link. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { type EnsembleMember, observerMasterPort, quorumPort } from '../members/ensemble-member.ts';
import { create, ephemeral, exists, setData } from '../model/operations.ts';
import { write } from '../testing/wrong-disks.ts';

const syncLimitMs = 10_000;
const stepMs = 100;
/** The slow link passes one write in half a second. */
const [writeBytes, stepBytes] = [5000, 1100];

/** The member of the lock's holder, and the member whose link from its own master is slow. */
const places = {
  'a follower': { holder: () => 1, slow: () => 1 },
  'an observer': { holder: () => 4, slow: () => 4 },
  'an observer behind a follower': { holder: () => 4, slow: () => 4, hasMasters: true },
  'an observer whose master is slow': {
    holder: () => 4,
    slow: (observer: EnsembleMember) => observer.replica?.member?.learnerMasterId ?? 0,
    hasMasters: true,
  },
};
type Place = (typeof places)[keyof typeof places];

/** A client holds `/lock`, and pings as often as Java's. Member 3 leads. */
class SlowLink {
  readonly cluster: ScriptedCluster;
  readonly slow: EnsembleMember;
  readonly holder: ReturnType<ScriptedCluster['open']>;
  /** Whether the holder sends nothing. */
  isPaused = false;
  /** The time for which the holder has been connected while its lock was free, ms. */
  overlapMs = 0;
  readonly #timeoutMs: number;
  readonly #writer;
  #allowedBytes = 0;
  #elapsedMs = 0;

  constructor(place: Place, timeoutMs: number) {
    const ensemble = () => ('hasMasters' in place ? { observerMasterPort } : {});
    const cluster = new ScriptedCluster({ observers: 1, resetMs: 5, ensemble }).start();
    write(cluster, '/data');
    assert.equal(cluster.leader.id, 3);
    this.cluster = cluster;
    this.slow = cluster.member(place.slow(cluster.member(4)));
    this.#timeoutMs = timeoutMs;
    this.#writer = cluster.open(cluster.leader, { timeOut: 40_000 });
    this.holder = cluster.open(cluster.member(place.holder()), { timeOut: timeoutMs });
    assert.equal(this.holder.call(...ephemeral('/lock')).err, ErrorCode.ok);
    cluster.roles.length = 0;
    cluster.fabric.obstacles = {
      onDial: () => 'open',
      onListen: () => null,
      passes: (_from, to, port, bytes) => this.#passes(to, port, bytes),
    };
  }

  get isLocked(): boolean {
    return this.#writer.call(...exists('/lock')).err === ErrorCode.ok;
  }

  /** Writes as much as the slow link passes in `ms`. */
  burst(ms: number): void {
    for (let left = ms; left > 0; left -= 500) {
      this.#writer.call(...setData('/data', new Uint8Array(writeBytes)));
    }
  }

  /** @param isOverloaded whether the writer goes on at twice the speed of the link */
  run(ms: number, isOverloaded = false): void {
    const pingMs = stepMs * Math.floor(this.#timeoutMs / 3 / stepMs);
    for (let left = ms; left > 0; left -= stepMs) {
      if (isOverloaded && this.#elapsedMs % 500 === 0) this.burst(1000);
      const pings = this.#elapsedMs % pingMs === 0 && !this.isPaused && !this.holder.isClosed;
      if (pings) this.holder.send(OpCode.ping, undefined, SpecialXid.ping);
      this.#allowedBytes = Math.min(this.#allowedBytes + stepBytes, 2 * writeBytes);
      this.cluster.fabric.heal();
      this.cluster.advance(stepMs);
      this.#elapsedMs += stepMs;
      if (!this.isLocked && !this.holder.isClosed) this.overlapMs += stepMs;
    }
  }

  #passes(to: string, port: number, bytes: number): boolean {
    if (to !== this.slow.host || (port !== quorumPort && port !== observerMasterPort)) return true;
    if (bytes > this.#allowedBytes) return false;
    this.#allowedBytes -= bytes;
    return true;
  }
}

for (const [name, place] of Object.entries(places)) {
  test(`a client of ${name} keeps a short session through a burst that is shorter than syncLimit`, () => {
    const link = new SlowLink(place, 4000);
    link.burst(8000);
    link.run(20_000);
    assert.ok(link.isLocked);
    assert.ok(!link.holder.isClosed);
  });

  test(`a client of ${name} is disconnected before a long burst costs it its lock`, () => {
    for (const timeoutMs of [4000, 20_000, 40_000]) {
      const link = new SlowLink(place, timeoutMs);
      link.burst(80_000);
      link.run(70_000);
      assert.ok(!link.isLocked);
      assert.equal(link.overlapMs, 0);
      assert.ok(!link.cluster.roles.includes(`${link.slow.id} looking`), 'the member stays');
    }
  });

  test(`a client of ${name} that was paused learns of its expiry within syncLimit and a tick`, () => {
    const link = new SlowLink(place, 4000);
    // PINGs still arrive, but later and later.
    link.run(40_000, true);
    link.isPaused = true;
    link.run(60_000, true);
    assert.ok(link.holder.isClosed);
    assert.ok(link.overlapMs <= syncLimitMs + 2000, `${link.overlapMs} ms`);
  });
}

test('a client is disconnected first also if the leader reads no sessions in the reports', () => {
  const link = new SlowLink(places['a follower'], 20_000);
  const { touchedSessions } = link.slow.replica?.intake ?? assert.fail();
  // The leader then has sessions only from the answers to PINGs, and none comes during the burst.
  touchedSessions.take = () => {};
  link.burst(80_000);
  link.run(70_000);
  assert.ok(!link.isLocked);
  assert.equal(link.overlapMs, 0);
});

test('a member that is far behind says so once, and keeps its clients again when it has caught up', () => {
  const link = new SlowLink(places['a follower'], 20_000);
  const { cluster, slow } = link;
  link.burst(30_000);
  link.run(40_000);
  assert.equal(cluster.notices.filter((line) => /^1: .*behind its leader/.test(line)).length, 1);
  const client = cluster.open(slow, { timeOut: 40_000 });
  link.run(2 * syncLimitMs);
  assert.equal(client.call(...create('/after')).err, ErrorCode.ok);
});

test('a member that stays far behind keeps no clients, although its syncs are answered', () => {
  const link = new SlowLink(places['an observer'], 40_000);
  const { cluster, slow } = link;
  link.burst(20_000);
  for (let ms = 0; ms < 40_000; ms += 500) {
    link.burst(500);
    link.run(500);
  }
  const client = new ScriptedClient(cluster.server(slow));
  client.sendHandshake({ timeOut: 40_000 });
  link.run(1500);
  assert.ok(client.isClosed);
});
