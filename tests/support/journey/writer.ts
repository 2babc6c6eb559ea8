/**
 * The application of the journey: `writer.js <directory of a user>`. It holds a lock, and creates
 * `/orders/<n>` all the time. Commands on its input: `pause` prints the number of acknowledged
 * writes and stops writing, `resume` continues, `check` prints the acknowledged writes that are
 * missing, and `move` takes the addresses that the user's files have now.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, type ZooKeeper } from '@meerkat/client';

const pathOf = (name: string): string => join(process.argv[2] ?? '', name);
const read = (name: string): string => readFileSync(pathOf(name), 'utf8');
// The client reads these files for each connection, so it follows a renewal.
const tls = { ca: pathOf('ca.pem'), cert: pathOf('client.pem'), key: pathOf('client.pem') };
const security = {
  ...(existsSync(tls.ca) && { tls }),
  ...(existsSync(pathOf('sasl.json')) && {
    sasl: JSON.parse(read('sasl.json')) as { username: string; password: string },
  }),
};
const servers = (): string => /^meerkat.server=(.*)/m.exec(read('client.properties'))?.[1] ?? '';
const acknowledged: string[] = [];
let sessions = 0;
let disconnects = 0;
let attempts = 0;
let isPaused = false;
/** The longest time without an acknowledged write since the last check. */
let waitMs = 0;
let zk = await open();
let writing = write();

for await (const command of createInterface(process.stdin)) {
  isPaused = true;
  await writing;
  if (command === 'move') zk.updateServerList(servers());
  if (command === 'check') await zk.sync('/orders');
  const present = new Set(command === 'check' ? await zk.getChildren('/orders') : acknowledged);
  const missing = acknowledged.filter((name) => !present.has(name));
  const zxid = command === 'pause' ? (await zk.exists('/orders'))?.pzxid : undefined;
  const report = {
    writes: acknowledged.length,
    missing,
    sessions,
    disconnects,
    waitMs: Math.round(waitMs),
    zxid: zxid?.toString(),
  };
  process.stdout.write(`${JSON.stringify(report)}\n`);
  if (command === 'check') waitMs = 0;
  isPaused = command === 'pause';
  writing = write();
}

async function open(): Promise<ZooKeeper> {
  const client = await connect(servers(), {
    ...security,
    sessionTimeoutMs: 40_000,
    connectTimeoutMs: 120_000,
  });
  sessions++;
  client.onState(({ status }) => {
    if (status !== 'connected') disconnects++;
  });
  const name = '_c_0a0a0a0a-0a0a-0a0a-0a0a-0a0a0a0a0a0a-lock-';
  await client.create(`/orders/${name}`, '', { mode: 'ephemeralSequential' });
  return client;
}

async function write(): Promise<void> {
  for (let sinceMs = performance.now(), isDone = true; !isPaused || !isDone;) {
    if (zk.state.status === 'expired') zk = await open();
    const name = `${attempts++}`;
    // A write that fails has an unknown outcome, and is not counted.
    isDone = await zk.create(`/orders/${name}`).then(
      () => acknowledged.push(name) > 0,
      () => false,
    );
    waitMs = Math.max(waitMs, performance.now() - sinceMs);
    await delay(20);
    if (isDone) sinceMs = performance.now();
  }
}
