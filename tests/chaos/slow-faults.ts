import { setTimeout as delay } from 'node:timers/promises';
import { connect, ZooKeeperError } from '@meerkat/client';
import type { Draws } from '../support/draws.ts';
import type { ServerProcess } from '../support/server-process.ts';
import type { ChaosEnsemble } from './chaos-ensemble.ts';
import { type Fault, some } from './fault.ts';
import type { Recorder } from './recorder.ts';
import { recordingPorts } from './recording-ports.ts';

export const burstPath = '/burst';

/** Members that are slow but alive, for longer than the session timeout of the lock's holders. */
export const slowFaults: readonly Fault[] = [
  {
    name: 'low bandwidth',
    weight: 4,
    isPossible: ({ network }) => network.hasBandwidths,
    async run(ensemble, random, { recorder, holders }) {
      await ensemble.untilServing();
      const leader = await ensemble.leader();
      const holding = random.oneIn(4) ? undefined : await holders?.member();
      const { id } = holding ?? random.pick(ensemble.members);
      const kbits = random.pick([200, 1000, 2000]);
      await withBurst(ensemble, leader, random, recorder, () => {
        ensemble.network.limit(id, 'from', kbits);
        ensemble.network.limit(id, 'to', kbits);
      });
      return `member ${id}${holding ? ', with the lock' : ''}: ${kbits} kbit/s`;
    },
  },
  {
    name: 'low bandwidth of the leader',
    weight: 2,
    isPossible: ({ network }) => network.hasBandwidths,
    async run(ensemble, random, { recorder }) {
      await ensemble.untilServing();
      const leader = await ensemble.leader();
      const kbits = random.pick([200, 1000, 8000]);
      // The burst has to reach it at full speed to fill its queues.
      await withBurst(ensemble, leader, random, recorder, () => {
        ensemble.network.limit(leader.id, 'from', kbits);
      });
      return `member ${leader.id}: ${kbits} kbit/s`;
    },
  },
  {
    name: 'slow syncs',
    weight: 3,
    isPossible: ({ slowDisks }) => slowDisks.size > 0,
    run(ensemble, random) {
      const count = random.oneIn(3) ? ensemble.ids.length : 1;
      return slowSyncs(ensemble, some(ensemble, random, count), random);
    },
  },
  {
    name: 'slow syncs of the leader',
    weight: 2,
    isPossible: ({ slowDisks }) => slowDisks.size > 0,
    run: async (ensemble, random) => slowSyncs(ensemble, [(await ensemble.leader()).id], random),
  },
];

/** Limits links, sends 2 MB of writes to the leader at once, and heals the links after a while. */
async function withBurst(
  ensemble: ChaosEnsemble,
  leader: ServerProcess,
  random: Draws,
  recorder: Recorder,
  limit: () => void,
): Promise<void> {
  const ports = recordingPorts(recorder, 'burst');
  const zk = await connect(leader.connectString, { sessionTimeoutMs: 20_000, ports });
  limit();
  // The second part keeps the snapshots small, and so the disks free.
  const parts = ['x'.repeat(500_000), ''].map((data) => {
    return { op: 'setData', path: burstPath, data } as const;
  });
  const writes = Array.from({ length: 4 }, () =>
    zk.multi(parts).catch((error: unknown) => {
      if (!(error instanceof ZooKeeperError)) throw error;
    }),
  );
  await delay(drawDurationMs(random));
  ensemble.heal();
  await Promise.all(writes);
  await zk.close();
}

async function slowSyncs(
  ensemble: ChaosEnsemble,
  ids: readonly number[],
  random: Draws,
): Promise<string> {
  // The last one is longer than `syncLimit`.
  const syncMs = random.pick([100, 500, 1500, 4000]);
  for (const id of ids) ensemble.slowDisks.get(id)?.delay(syncMs);
  await delay(drawDurationMs(random));
  ensemble.heal();
  return `members ${ids.join(', ')}: ${syncMs} ms`;
}

function drawDurationMs(random: Draws): number {
  return 5000 + random.below(7000);
}
