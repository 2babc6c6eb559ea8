import type { TestContext } from 'node:test';
import { SeededRandom } from '@meerkat/world';
import { peerTest } from '../support/peers.ts';
import { serverPeers as peers, withServer } from '../support/server-process.ts';
import { Writer } from './kill-9/writer.ts';

/*
 * Kills the server with SIGKILL while several sessions write, and restarts it on the same
 * directory. It must have all acknowledged writes, no invalid ones, and the same sessions.
 * KILL_9_COUNT is the number of kills (15), KILL_9_SEED determines their times.
 */
const killCount = Number(process.env.KILL_9_COUNT ?? 15);
const seed = Number(process.env.KILL_9_SEED ?? 9);
const writerCount = 6;

peerTest(
  `no acknowledged write is lost when the server is killed ${killCount} times under load`,
  peers,
  killAgainAndAgain,
  { timeoutMs: 900_000 },
);

async function killAgainAndAgain(context: TestContext): Promise<void> {
  const random = new SeededRandom(seed);
  // Frequent snapshots and log files, so that some kills interrupt them.
  await withServer({ config: { snapCount: 400 } }, async (server) => {
    const writers = Array.from({ length: writerCount }, (_, index) => new Writer(index));
    for (const writer of writers) await writer.begin(server.port);
    let total = 0;
    let zxid = 0;
    for (let kill = 1; kill <= killCount; kill++) {
      let left = 20 + random.below(600);
      let killed: Promise<void> | undefined;
      const writing = writers.map((writer) =>
        writer.write(() => {
          total++;
          if (--left === 0) killed = server.kill();
        }),
      );
      await Promise.all(writing);
      await killed;
      await server.restart();
      for (const writer of writers) {
        await writer.resume(server.port).catch((error: unknown) => {
          throw new Error(`After kill ${kill} of KILL_9_SEED=${seed}: ${String(error)}`, {
            cause: error,
          });
        });
        zxid = Math.max(zxid, writer.zxid);
      }
    }
    context.diagnostic(
      `${killCount} kills, ${total} acknowledged writes, last zxid 0x${zxid.toString(16)}`,
    );
  });
}
