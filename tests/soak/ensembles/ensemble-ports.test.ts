import assert from 'node:assert/strict';
import { connect, type ZooKeeper } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { isServing } from '../../support/four-letter-words.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import type { ServerProcess, Target } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

/*
 * A reconfiguration changes the client port of a member (`ReconfigTest.testPortChange`): it listens
 * on the new port, and connected clients are not affected.
 */
for (const kind of ['meerkat', 'java'] as const) {
  peerTest(
    `a ${kind} leader, follower and observer change their client port and keep their clients`,
    kind === 'java' ? ['java', 'zookeeper.jar'] : [],
    async (t) => {
      const ensemble = await ensembleOf(t, kind);
      for (const member of ensemble.members) {
        const former = member.port;
        const client = await connect(`127.0.0.1:${former}`);
        const session = client.sessionId;
        const next = await freePort();
        await client.reconfig({ joining: lineOf(member, next) });
        await until(`${member.name} serves at its new port`, () => isServing(next));
        assert.equal(await isServing(former), false);
        await client.create(`/kept-${member.id}`);
        assert.equal(client.sessionId, session);
        await client.close();
        const comes: ZooKeeper = await connect(`127.0.0.1:${next}`);
        assert.ok(await comes.exists(`/kept-${member.id}`));
        // The old port can be used again.
        await comes.reconfig({ joining: lineOf(member, former) });
        await until(`${member.name} serves at its old port`, () => isServing(former));
        await comes.close();
      }
    },
  );
}

async function ensembleOf(t: Parameters<typeof Ensemble.of>[0], kind: Target): Promise<Ensemble> {
  const config = { reconfigEnabled: 'true', skipACL: 'yes' };
  const ensemble = await Ensemble.of(t, { voters: [kind, kind, kind], observers: [kind], config });
  await ensemble.start();
  return ensemble;
}

/** The `server.N` line of a member with another client port. */
function lineOf({ id, memberAddress }: ServerProcess, clientPort: number): string {
  return `server.${id}=${memberAddress};127.0.0.1:${clientPort}`;
}
