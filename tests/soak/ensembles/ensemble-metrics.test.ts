import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';

/*
 * Compares the `mntr` metrics of members with those of Java members in the same role, since
 * monitoring depends on their names.
 */

/** Metrics of Java's queues, threads, caches and handshakes that do not exist in Meerkat. */
const withoutCounterpart = new Set(
  `add_dead_watcher_stall_time cnxn_closed_without_zk_server_running dead_watchers_cleared dead_watchers_queued
  ensemble_auth_fail ensemble_auth_skip ensemble_auth_success insecure_admin_count outstanding_changes_queued
  outstanding_changes_removed prep_processor_request_queued request_commit_queued
  requests_not_forwarded_to_commit_processor response_packet_cache_hits response_packet_cache_misses
  response_packet_get_children_cache_hits response_packet_get_children_cache_misses
  skip_learner_request_to_next_processor_count stale_replies stale_requests
  tls_handshake_exceeded unsuccessful_handshake`.split(/\s+/),
);
/** Metrics that Java has only from 3.9 or 3.10 on. */
const newer = /^(op_count_|ttl_node_|restore_|snapshot_rate_limited_)|_restore_time$/;
/** Metrics that Java 3.8 does not have: those of 3.9, those of versions before 3.5, and our own. */
const beside = new Set(['snapshot_error_count', 'followers', 'current_epoch', 'log_unbroken_from']);
const isSummary = (name: string): boolean => /^(?:avg|min|max|cnt|sum|p\d+)_/.test(name);

/** Name and value of each number. */
function numbersOf(text: string): Map<string, string> {
  const lines = text.split('\n').filter((line) => line.startsWith('zk_'));
  return new Map(
    lines.map((line): [string, string] => {
      const [name = '', value = ''] = line.slice('zk_'.length).split('\t');
      return [name, value];
    }),
  );
}

peerTest(
  'mntr of a leader and a follower has the metrics of Java with plausible values',
  ['java', 'zookeeper.jar'],
  async (t) => {
    /** The metrics of members of one kind and role. */
    const said = new Map<string, Map<string, string>>();
    for (const kind of ['meerkat', 'java'] as const) {
      const ensemble = await Ensemble.of(t, { voters: [kind, kind, kind] });
      await ensemble.start();
      const zk = await connect(ensemble.connectString, { sessionTimeoutMs: 20_000 });
      for (let i = 0; i < 10; i++) await zk.create(`/n${i}`);
      await zk.close();
      await ensemble.untilEqual();
      for (const member of ensemble.members) {
        const numbers = numbersOf(await member.word('mntr'));
        said.set(`${kind} ${numbers.get('server_state')}`, numbers);
      }
      await Promise.all(ensemble.members.map((member) => member.kill()));
    }
    for (const role of ['leader', 'follower']) {
      const ours = said.get(`meerkat ${role}`);
      const theirs = said.get(`java ${role}`);
      assert.ok(ours !== undefined && theirs !== undefined, [...said.keys()].join());
      assert.deepEqual(
        [...ours.keys()].filter(
          (name) =>
            !theirs.has(name) &&
            !beside.has(name) &&
            !newer.test(name) &&
            !name.startsWith('meerkat_'),
        ),
        [],
        `a ${role} names what Java does not`,
      );
      assert.deepEqual(
        [...theirs.keys()].filter(
          (name) => !ours.has(name) && !isSummary(name) && !withoutCounterpart.has(name),
        ),
        [],
        `a ${role} leaves out what it could know`,
      );
      // Opens and closes a session and creates ten znodes.
      const names =
        role === 'leader'
          ? ['proposal_count', 'commit_count']
          : ['learner_proposal_received_count', 'learner_commit_received_count'];
      for (const name of names) {
        assert.equal(ours.get(name), '12', name);
        assert.equal(theirs.get(name), '12', `Java's ${name}`);
      }
    }
  },
);

/**
 * The first lines of `dump`, without ids and times, because the number of sessions in a set depends
 * on the time.
 */
function trackedSessions(dump: string): readonly string[] {
  const lines = dump.slice(0, dump.indexOf('ephemeral nodes dump:')).split('\n');
  return lines
    .filter((line) => !/^(\t|\d+ expire)/.test(line))
    .map((line) => line.replace(/0x[0-9a-f]+/, 'ID').replace(/Sets \(\d+\)/, 'Sets (N)'));
}

for (const localSessionsEnabled of ['false', 'true']) {
  peerTest(
    `dump of members lists sessions like Java, localSessionsEnabled=${localSessionsEnabled}`,
    ['java', 'zookeeper.jar'],
    async (t) => {
      const said = { meerkat: new Set<string>(), java: new Set<string>() };
      for (const kind of ['meerkat', 'java'] as const) {
        const config = { localSessionsEnabled, localSessionsUpgradingEnabled: 'true' };
        const ensemble = await Ensemble.of(t, { voters: [kind, kind, kind], config });
        await ensemble.start();
        const clients = await Promise.all(
          ensemble.members.map(({ connectString }) => {
            return connect(connectString, { sessionTimeoutMs: 20_000 });
          }),
        );
        // One of them needs a global session.
        await clients[0]?.create('/e', 'x', { mode: 'ephemeral' });
        await clients[0]?.close();
        await ensemble.untilEqual();
        for (const member of ensemble.members) {
          const role = numbersOf(await member.word('mntr')).get('server_state');
          const lines = trackedSessions(await member.word('dump'));
          said[kind].add([role, ...lines].join('\n'));
        }
        await Promise.all(clients.map((client) => client.close()));
        await Promise.all(ensemble.members.map((member) => member.kill()));
      }
      assert.deepEqual([...said.meerkat].sort(), [...said.java].sort());
    },
  );
}
