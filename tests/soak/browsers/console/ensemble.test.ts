import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { startAdminEnsemble } from '../../../support/admin/admin-servers.ts';
import { request } from '../../../support/admin/http.ts';
import { openClient, sessionKeys } from '../../../support/admin/session-api.ts';
import { button, openPage, row, see } from '../../../support/browser.ts';
import { track } from '../../../support/child-processes.ts';
import { signIn, visit } from '../../../support/console/console-page.ts';
import { javaArguments } from '../../../support/java-programs.ts';
import { Partner } from '../../../support/partner.ts';
import { programsDirectory, repositoryRoot } from '../../../support/paths.ts';
import { peerTest, pythonPath } from '../../../support/peers.ts';
import { until } from '../../../support/until.ts';

const peers = ['chromium', 'java', 'javac', 'zookeeper.jar', 'curator', 'kazoo'] as const;

peerTest(
  'the console of a follower explains an ensemble',
  peers,
  async (suite) => {
    // With this syncLimit, a busy machine causes no election.
    const { ensemble, urlOf } = await startAdminEnsemble(suite, {
      config: { ...sessionKeys, syncLimit: 120 },
    });
    const leader = await ensemble.leader();
    const [here, other] = ensemble.members.filter((member) => member !== leader);
    assert.ok(here && other);
    const url = urlOf(here.id);
    const page = await openPage(suite, url, { permissions: ['clipboard-read'] });

    const libraries = [
      ['Curator', 'java', await javaArguments('CuratorContenders', 'curator')],
      ['kazoo', pythonPath, [join(programsDirectory, 'kazoo_contenders.py')]],
    ] as const;
    for (const [library, program, args] of libraries) {
      await suite.test(
        `a lock of ${library} has its holder, its queue and their times`,
        async () => {
          await Partner.with(program, [...args, here.connectString], async (partner) => {
            const path = `/locks/${library}`;
            const holder = await partner.ask('take', path, 'a', 'mutex');
            await until(
              'a holds the lock',
              async () => (await partner.ask('holders', path)) === 'a',
            );
            const waiter = await partner.ask('take', path, 'b', 'mutex');
            await visit(page, `locks?path=${path}`);
            await see(row(page, path), `${library} mutex`);
            const places = page.getByRole('list', { name: 'Queue' }).getByRole('listitem');
            await see(places.nth(0).filter({ hasText: holder }), /Holding for \d/);
            await see(places.nth(1).filter({ hasText: waiter }), /Waiting for \d/);
            await button(places.nth(0), 'Copy the fencing token').click();
            const token = await places.nth(0).getByRole('link').last().textContent();
            await until(
              'the token is copied',
              async () => (await page.evaluate('navigator.clipboard.readText()')) === token,
            );
          });
        },
      );
    }

    await suite.test(
      'a stopped client is listed with the cause timeout and its silence',
      async (t) => {
        const program = `import { connect } from '@meerkat/client';
      await connect('${here.connectString}', { sessionTimeoutMs: 3000 });
      process.kill(process.pid, 'SIGSTOP');`;
        const client = track(
          spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: repositoryRoot }),
        );
        t.after(() => void client.kill('SIGKILL'));
        await visit(page, 'clients');
        await page.getByRole('link', { name: 'Ended' }).click();
        const expired = row(page, 'timeout')
          .filter({ hasText: 'before', has: page.getByText('3 s', { exact: true }) })
          .first();
        await see(expired, /[\d.]+ s before/);
        await expired.getByRole('link').click();
        await see(page, /^silent for [\d.]+ s$/);
      },
    );

    await suite.test(
      'a client that closes its session is listed with the cause client',
      async (t) => {
        const { zk, id } = await openClient(t, here.connectString);
        await zk.create('/worker', '', { mode: 'ephemeral' });
        await zk.close();
        await visit(page, 'clients?ended=true');
        await see(row(page, id).filter({ hasText: '1 ephemeral' }), /^client$/);
      },
    );

    await suite.test('the superuser closes a session after a confirmation', async (t) => {
      const { id } = await openClient(t, here.connectString);
      await visit(page, `clients?session=${id}`);
      await signIn(page, 'super', 'test');
      await button(page, 'Allow changes').click();
      await button(page, 'Close session').click();
      await button(page.getByRole('dialog'), 'Close session').click();
      await see(page, /operator .*closed it/);
    });

    await suite.test('the overview leads to a simulated copy and to the lessons', async (t) => {
      const overview = await openPage(t, url);
      const [copy] = await Promise.all([
        overview.context().waitForEvent('page'),
        overview.getByRole('link', { name: 'Try this on a copy' }).click(),
      ]);
      await copy.locator('[data-node=zk3]').waitFor();
      assert.equal(copy.url(), `${url}/ui/playground/#voters=3&observers=0&lang=en`);
      await copy.close();
      await overview.getByRole('link', { name: 'Learn' }).click();
      await see(overview, 'A tree of small data');
    });

    await suite.test(
      'the overview follows the loss of the leader, the quorum and its own member',
      async () => {
        await visit(page, 'overview');
        await see(row(page, leader.connectString), 'yes, changes the leader');
        await leader.kill();
        const successor = await ensemble.leader();
        await see(row(page, successor.connectString), /^leader$/);
        await see(row(page, leader.connectString), 'unreachable');
        await see(row(page, here.connectString), 'no, the quorum needs it');
        await see(page.getByRole('list', { name: 'Last events' }), `server.${successor.id} leads`);

        await other.kill();
        await see(page.getByRole('heading'), 'No leader for');
        const status = async (probe: string) => (await request(`${url}/health/${probe}`)).status;
        await until('the member is not ready', async () => (await status('ready')) === 503);
        assert.equal(await status('live'), 200);
        await visit(page, 'tree');
        await page.reload();
        await see(page, /1 of 3 voters answers, 2 are needed\..* Reads below are from/);

        await visit(page, 'overview');
        await here.kill();
        await see(page.getByRole('alert'), 'This member does not answer.');
        await see(page, 'Not updated for');
        await ensemble.start();
        await see(page.getByRole('heading'), 'All 3 members serve');
      },
    );
  },
  { timeoutMs: 400_000 },
);
