import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import {
  consumerArguments,
  type DubboProvider,
  startProvider,
} from '../../support/applications/dubbo-services.ts';
import { SteadyWork } from '../../support/applications/steady-work.ts';
import { withClient } from '../../support/clients.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import { Partner } from '../../support/partner.ts';
import { until } from '../../support/until.ts';

/* Tests Dubbo's registry, configuration centre and metadata centre, while a consumer calls. */

applicationTest(
  'Dubbo follows its providers and routing rules, and calls no provider that has left',
  { application: 'dubbo' },
  async (t, ensemble) => {
    const start = () => startProvider(t, ensemble.connectString);
    await publish(ensemble, 'dubbo.properties', 'greeting=hello');
    const first = await start();
    await Partner.with(
      'java',
      await consumerArguments(ensemble.connectString),
      async (consumer) => {
        const work = new SteadyWork(t, async () => {
          assert.match(await consumer.ask('call'), /^hello@\d+ hello@\d+$/);
        });
        const second = await start();
        await untilOnly(consumer, [first, second]);

        let routeCount = 0;
        await disturb(ensemble, async () => {
          const chosen = routeCount++ % 2 === 0 ? first : second;
          await route(ensemble, `port = ${chosen.port}`);
          await untilCalled(consumer, [chosen]);
          await work.untilProgress();
        });
        await route(ensemble, 'port != 0');
        await untilCalled(consumer, [first, second]);

        // It would still answer, so only the registry keeps calls from it.
        first.program.signal('SIGHUP');
        await untilOnly(consumer, [second]);

        const [third, fourth] = await Promise.all([start(), start()]);
        await untilOnly(consumer, [second, third, fourth]);
        await second.program.close('SIGKILL');
        await untilOnly(consumer, [third, fourth]);
        await third.program.close('SIGTERM');
        await untilOnly(consumer, [fourth]);

        assert.equal(first.program.ending, null);
        t.diagnostic(`${2 * (await work.stop())} calls in the background`);
      },
    );
  },
);

/** Writes an entry of the configuration centre. */
function publish(ensemble: Ensemble, key: string, text: string): Promise<void> {
  return withClient(ensemble, async (zk) => {
    const path = `/dubbo/config/dubbo/${key}`;
    if ((await zk.exists(path)) === null) await zk.create(path, text, { parents: 'persistent' });
    else await zk.setData(path, text);
  });
}

/** Sends all calls to the providers that meet a condition, as long as there is one. */
function route(ensemble: Ensemble, condition: string): Promise<void> {
  const rule = { configVersion: 'v3.0', force: false, conditions: [`=> ${condition}`] };
  return publish(ensemble, 'demo.Greeter::.condition-router', JSON.stringify(rule));
}

/** Waits until the consumer knows exactly these providers. From then on, it must call only them. */
async function untilOnly(consumer: Partner, providers: readonly DubboProvider[]): Promise<void> {
  const ports = portsOf(providers);
  const isKnown = async () => (await consumer.ask('providers')) === `${ports} ${ports}`;
  await until(`the consumer knows only ${ports}`, isKnown);
  const called = await calledPorts(consumer);
  const others = called.filter((port) => !ports.split(',').includes(port));
  assert.deepEqual(others, []);
  await untilCalled(consumer, providers);
}

async function untilCalled(consumer: Partner, providers: readonly DubboProvider[]): Promise<void> {
  const ports = portsOf(providers);
  await until(`calls go to ${ports}`, async () => (await calledPorts(consumer)).join() === ports);
}

/** The ports of the providers that answer some calls. */
async function calledPorts(consumer: Partner): Promise<string[]> {
  const replies = await Promise.all(Array.from({ length: 20 }, () => consumer.ask('call')));
  return [...new Set(replies.join().match(/\d+/g))].sort();
}

function portsOf(providers: readonly DubboProvider[]): string {
  const ports = providers.map(({ port }) => String(port));
  return ports.sort().join();
}
