import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../../support/admin/admin-servers.ts';
import { openSilent, untilEnded } from '../../../support/admin/session-api.ts';
import { openPage, row, see } from '../../../support/browser.ts';
import { visit } from '../../../support/console/console-page.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest(
  'the console tells the truth about a member that was away',
  ['chromium'],
  async (suite) => {
    const config = { tickTime: 1000, syncLimit: 12 };
    const { ensemble, urlOf } = await startAdminEnsemble(suite, { config });
    const leader = await ensemble.leader();
    const [away = 0, other = 0] = [1, 2, 3].filter((id) => ensemble.member(id) !== leader);
    const member = ensemble.member(away);
    const page = await openPage(suite, `${urlOf(other)}/ui/`);
    const openEnded = async (id: string) => {
      await untilEnded(urlOf(other), id);
      await visit(page, `clients?session=${id}`);
      await see(page, `Session ${id} ended`);
    };
    const blame = `Its last known member, ${away}, was down, paused or cut off`;
    const silent = await openSilent(suite, member.port, 3000);

    await suite.test('a silent client of a healthy member does not blame that member', async () => {
      await openEnded(silent.id);
      await see(page, 'Its connection was still open.');
      assert.equal(await page.getByText(blame).count(), 0);
    });

    await suite.test('an expiry names a paused member, before and after syncLimit', async () => {
      const ids: string[] = [];
      for (const sessionTimeoutMs of [3000, 6000, 14_000]) {
        const zk = await connect(member.connectString, { sessionTimeoutMs });
        suite.after(() => zk.close());
        ids.push(`0x${zk.sessionId.toString(16)}`);
      }
      await member.pause();
      for (const id of ids) {
        await openEnded(id);
        await see(page, blame);
        assert.equal(await page.getByText('it was silent').count(), 0);
      }
      await visit(page, 'overview');
      await see(row(page, `:${member.port}`), 'out already');
    });

    await suite.test('the paused member says that it was away, and not the leader', async (t) => {
      member.resume();
      const own = await openPage(t, `${urlOf(away)}/ui/`);
      await see(own, /was away while \S+ kept leading/);
      assert.equal(await own.getByText(/was lost|lost contact/).count(), 0);
    });

    await suite.test(
      'a restart is no reason for an earlier end, and keeps its client',
      async () => {
        await member.stop();
        await member.restart();
        await openEnded(silent.id);
        await see(page, `no longer known: member ${away} has lost its records by a later restart`);
        await see(page, '127.0.0.1:');
        assert.equal(await page.getByText('started again').count(), 0);
      },
    );

    await suite.test('the charts of all members say whose past they lack', async () => {
      await visit(page, 'overview');
      await see(page, `the charts lack member ${away}. A restart loses the past of a member.`);
    });
  },
);
