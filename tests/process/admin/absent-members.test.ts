import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adminKeys, startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { untilCluster } from '../../support/admin/cluster-answers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { freePort } from '../../support/ports.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import { configure, issueCertificates } from '../../support/security/secured-ensemble.ts';

test('a follower tells a member that hangs from one that has ended', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config: { syncLimit: 240 } });
  const { members } = await untilCluster(urlOf(1), ({ health }) => health.state === 'healthy');
  const [asked = 0, absent = 0] = members.flatMap(({ id, state }) =>
    state === 'follower' ? Number(id) : [],
  );
  const untilText = (text: string) =>
    untilCluster(urlOf(asked), ({ explanation }) => explanation.includes(text));

  await ensemble.member(absent).pause();
  await untilText(`server.${absent} does not answer, not even with a refusal`);
  await ensemble.member(absent).kill();
  const { events } = await untilText('it refuses connections. The leader lost it');
  assert.ok(events.some(({ kind, member }) => kind === 'memberLost' && member === `${absent}`));
});

test('a member with a certificate of another authority is named with that cause', async (t) => {
  const port = await freePort();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasOwnHosts: true,
    config: { sslQuorum: 'true', syncLimit: 240 },
    memberOptions: (id) => ({ config: id === 1 ? adminKeys(port) : {} }),
  });
  issueCertificates(ensemble);
  await ensemble.start();
  const url = `http://127.0.0.1:${port}`;
  await untilCluster(url, ({ health }) => health.state === 'healthy');
  const stranger = ensemble.member(2);
  await stranger.stop();
  await untilCluster(url, ({ explanation }) => explanation.includes('it refuses connections'));
  configure(stranger, new TestAuthority().issue('zk2').settings('ssl.quorum.'));
  stranger.start();
  await untilCluster(url, ({ explanation }) =>
    /The handshake with \S+ fails: its certificate is not signed by/.test(explanation),
  );
});
