import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { TestContext } from 'node:test';
import { CreateFlag, ErrorCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { adminKeys } from './admin/admin-servers.ts';
import { superuserKey } from './admin/superuser.ts';
import { Ensemble } from './ensemble.ts';
import { fourLetterWord } from './four-letter-words.ts';
import { runMeerkat } from './meerkat.ts';
import { freePort } from './ports.ts';
import type { ServerProcess, Target } from './server-process.ts';
import { until } from './until.ts';
import { RawConnection } from './wire.ts';
import { WireClient } from './wire-client.ts';

/* One member has little memory: the follower 1, or the leader 2. No write may be refused below its
 * quota, and all of its memory may never be used. */

const { auth, create, exists, remove, setData } = operations;
/** The least that the manual recommends. */
export const capBytes = 512 * 2 ** 20;
/** The formula of the manual. */
export const quotaOf = (limitBytes: number): number => Math.floor(0.7 * limitBytes) - 32 * 2 ** 20;

export async function start(t: TestContext, smallId: number, first: Target = 'meerkat') {
  const adminPort = await freePort();
  const ensemble = await Ensemble.of(t, {
    voters: [first, 'meerkat'],
    config: {
      ...superuserKey,
      forceSync: 'no',
      'admin.rateLimiterIntervalInMS': 0,
      tickTime: 2000,
      maxClientCnxns: 0,
      // The leaking clients send no pings.
      minSessionTimeout: 600_000,
      maxSessionTimeout: 600_000,
      maxEphemeralsPerSession: 0,
      maxSessionsPerAddress: 0,
    },
    memberOptions: (id) => ({
      config:
        id === smallId ? { ...adminKeys(adminPort), memoryLimit: `${capBytes / 2 ** 20}M` } : {},
    }),
  });
  await ensemble.start();
  const leader = await ensemble.leader();
  await until('the leader knows the quota', async () => {
    return (await figureOf(leader, 'meerkat_data_quota_bytes')) === quotaOf(capBytes);
  });
  const status = () => runMeerkat(['status', '--url', `127.0.0.1:${adminPort}`]);
  return {
    ensemble,
    small: ensemble.member(smallId),
    leader,
    status,
    adminPort,
  };
}

/** Returns a number of `mntr`; NaN if the member does not have it. */
export async function figureOf({ port }: ServerProcess, name: string): Promise<number> {
  return Number(
    new RegExp(`^zk_${name}\\t(\\d+)`, 'm').exec(await fourLetterWord(port, 'mntr'))?.[1],
  );
}

/** Returns the memory of a member that the kernel cannot reclaim, as a share of the cap. */
export function sharesOf({ pid }: ServerProcess): { now: number; peak: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const share = (field: string): number =>
    (1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1])) / capBytes;
  // The kernel's peak includes the pages of the program's files.
  return { now: share('RssAnon'), peak: share('VmHWM') - share('RssFile') };
}

export function assertWithinCap(t: TestContext, member: ServerProcess): void {
  const { peak } = sharesOf(member);
  t.diagnostic(`the peak was ${Math.round(100 * peak)} % of the cap`);
  assert.ok(peak < 1, `${peak}`);
}

/** Sends batches until one has a refusal. Returns the number of their requests. */
export async function untilRefused(
  client: WireClient,
  batch: number,
  leak: (n: number) => operations.Operation,
): Promise<number> {
  const refusals: number[] = [ErrorCode.apiError, ErrorCode.systemError];
  for (let count = 0; count < 1e7;) {
    const answers = await client.pipeline(Array.from({ length: batch }, () => leak(count++)));
    if (answers.some(({ err }) => refusals.includes(err))) return count;
  }
  return assert.fail('nothing is refused');
}

/** The same for writes, whose refusal has to come at the quota. */
export async function fill(
  client: WireClient,
  small: ServerProcess,
  batch: number,
  leak: (n: number) => operations.Operation,
): Promise<number> {
  const count = await untilRefused(client, batch, leak);
  const share = (await figureOf(small, 'meerkat_data_bytes')) / quotaOf(capBytes);
  assert.ok(share > 0.96 && share < 1.025, `refused at ${share} of the quota`);
  return count;
}

export async function removeAll(client: WireClient, paths: readonly string[]): Promise<void> {
  for (let at = 0; at < paths.length; at += 2000) {
    await client.pipeline(paths.slice(at, at + 2000).map((path) => remove(path)));
  }
}

/** Another application gets a session, a watch and a lock, and a superuser stores a large value. */
export async function assertOthersContinue(t: TestContext, { port }: ServerProcess): Promise<void> {
  const socket = connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' });
  t.after(() => socket.destroy());
  const other = new WireClient(new RawConnection(socket));
  await other.connection.handshake();
  await other.succeed(
    create('/locks', { data: '9' }),
    exists('/locks', true),
    create('/locks/lock-', { flags: CreateFlag.ephemeralSequential }),
    setData('/locks', '10'),
  );
  assert.equal(other.events.length, 1);
  await other.succeed(auth('digest', 'super:s3'));
  await other.succeed(create('/operator', { data: new Uint8Array(900_000) }));
  await other.close();
}
