import { rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../support/until.ts';
import type { Fault } from './fault.ts';

/** Faults caused by servers with the id of a member. */
export const duplicateIdFaults: readonly Fault[] = [
  {
    name: 'a second server with the id of a member',
    weight: 2,
    isPossible: ({ network }) => network.hasClientWays,
    async run(ensemble, random) {
      // The real member is running; otherwise the two could not be distinguished.
      await ensemble.untilServing();
      // A server with the lowest id has no effect: all others close its connections and connect to
      // the configured address, where the real member is, as in Java.
      const id = ensemble.ids[1 + random.below(ensemble.ids.length - 1)] ?? 1;
      const server = ensemble.serverWithDuplicateId(id);
      server.start();
      try {
        const reported = await until(
          'it reports the duplicate id',
          () => advice.exec(server.log)?.[0],
          { detail: () => server.logTail() },
        );
        await delay(random.below(4000));
        const mode = await server.mode();
        if (mode !== 'none') throw new Error(`A second server ${id} serves as ${mode}`);
        return `server ${id}, which reports: ${reported}`;
      } finally {
        await server.kill();
        rmSync(server.directory, { recursive: true, force: true });
      }
    },
  },
];

const advice = /Use the same server\.N lines|Give (each server|the server) [^\n"]*/;
