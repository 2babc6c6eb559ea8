import assert from 'node:assert/strict';
import { ConnectionLossError, type ZooKeeper } from '@meerkat/client';
import {
  AtomicValue,
  LeaderLatch,
  Mutex,
  ServiceProvider,
  ServiceRegistration,
} from '@meerkat/client/recipes';
import {
  type ApplicationTestOptions,
  applicationTest,
} from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { applicationPatienceMs } from '../../support/applications/programs.ts';
import { SteadyWork } from '../../support/applications/steady-work.ts';
import { assertChecks } from '../../support/checks.ts';
import { runProgram } from '../../support/child-processes.ts';
import { withClient } from '../../support/clients.ts';
import { curatorChecks } from '../../support/curator/curator-checks.ts';
import { sharedRecipes } from '../../support/curator/shared-recipes.ts';
import { shareServices, untilKnown } from '../../support/curator/shared-services.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { until } from '../../support/until.ts';

/* Tests Curator 5.9 with the programs that tests/soak/clients runs with Debian's older Curator. */

const options: ApplicationTestOptions = {
  application: 'curator',
  ensemble: () => ({
    // The programs ask for sessions of 10 s, which are short for elections on a busy machine.
    config: { minSessionTimeout: 30_000 },
    memberOptions: () => ({ systemProperties: { 'zookeeper.extendedTypesEnabled': 'true' } }),
  }),
};

applicationTest(
  "Curator's recipes work on a follower, and share their znodes with ours",
  options,
  async (_, ensemble) => {
    const follower = await ensemble.follower();
    const args = [
      ...(await javaArguments('CuratorRecipes', 'curator-5.9')),
      follower.connectString,
    ];
    assertChecks(
      await runProgram('java', args, { timeoutMs: applicationPatienceMs }),
      curatorChecks,
    );
    await withClient(follower, async (zk) => {
      await zk.create('/shared');
      const shared = { connectString: `${follower.connectString}/shared` };
      await withBoth(shared, async (own, recipes, discovery) => {
        for (const share of Object.values(sharedRecipes)) await share(own, recipes);
        await shareServices(own, discovery);
      });
    });
  },
);

applicationTest(
  'Curator and our client keep a mutex, an election and services while members restart',
  options,
  (t, ensemble) =>
    withBoth(ensemble, async (zk, recipes, discovery) => {
      await recipes.ask('latch', '/latch', 'theirs');
      assert.equal(await recipes.ask('leads', '/latch', applicationPatienceMs), 'true');
      const latch = new LeaderLatch(zk, '/latch', { id: 'ours' });
      const provider = await ServiceProvider.start(zk, '/services', 'theirs');
      const counter = new AtomicValue(zk, '/counter');
      await counter.set('0');
      const work = new SteadyWork(t, (index) => takeTurns(zk, recipes, 2 * index));
      await work.untilProgress();

      const ids: string[] = [];
      await disturb(ensemble, async () => {
        await work.untilProgress();
        assert.equal(await recipes.ask('leads', '/latch', applicationPatienceMs), 'true');
        assert.equal(await recipes.ask('candidates', '/latch'), 'theirs,ours');
        const id = `${ids.length}`;
        ids.push(id);
        await discovery.ask('register', 'theirs', id, 1);
        await untilKnown(provider, ...ids);
        await ServiceRegistration.start(zk, '/services', {
          name: 'ours',
          id,
          address: 'a',
          port: 1,
        });
        await until(
          `Curator finds ${id}`,
          async () => (await discovery.ask('pick', 'ours')) === id,
        );
      });

      const turnCount = 2 * (await work.stop());
      assert.equal(await recipes.ask('getValue', '/counter'), `${turnCount}`);
      await recipes.ask('unlatch', '/latch');
      await latch.whenLeader({ timeoutMs: applicationPatienceMs });
      await latch.close();
      await provider.close();
      t.diagnostic(`${turnCount} turns`);
    }),
);

/**
 * Both clients ask for the mutex at once. Each adds one to the counter while it holds the mutex, so
 * two holders lose an update.
 */
async function takeTurns(zk: ZooKeeper, curator: Partner, before: number): Promise<void> {
  const counter = new AtomicValue(zk, '/counter');
  const ours = async (): Promise<number> => {
    const lock = await new Mutex(zk, '/mutex', { lostWhen: 'expired' }).acquire();
    const value = Number(Buffer.from((await counter.get()) ?? []).toString());
    // The recipe reports a lost reply only if it finds the new value.
    await counter.set(`${value + 1}`).catch((error: unknown) => {
      if (!(error instanceof ConnectionLossError)) throw error;
    });
    await lock.release();
    return value;
  };
  const theirs = async (): Promise<number> => {
    assert.equal(await curator.ask('mutex', '/mutex', applicationPatienceMs), 'true');
    const value = Number(await curator.ask('getValue', '/counter'));
    await curator.ask('swapValue', '/counter', value, value + 1);
    await curator.ask('unlock', '/mutex');
    return value;
  };
  const seen = await Promise.all([ours(), theirs()]);
  assert.deepEqual(new Set(seen), new Set([before, before + 1]));
}

/** Runs `use` with our client, and with Curator's programs for recipes and for discovery. */
async function withBoth(
  servers: { readonly connectString: string },
  use: (zk: ZooKeeper, recipes: Partner, discovery: Partner) => Promise<void>,
): Promise<void> {
  const withProgram = async (name: string, run: (partner: Partner) => Promise<void>) =>
    Partner.with(
      'java',
      [...(await javaArguments(name, 'curator-5.9')), servers.connectString],
      run,
    );
  await withProgram('CuratorPartner', (recipes) =>
    withProgram('CuratorDiscovery', (discovery) =>
      withClient(servers, (zk) => use(zk, recipes, discovery)),
    ),
  );
}
