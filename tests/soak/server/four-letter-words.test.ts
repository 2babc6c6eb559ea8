import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { connect } from '@meerkat/client';
import { AddWatchMode, OpCode } from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { fourLetterWord } from '../../support/four-letter-words.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { encodeRequest } from '../../support/requests.ts';
import { defaultTarget, type ServerProcess, withServer } from '../../support/server-process.ts';
import { RawConnection } from '../../support/wire.ts';
import { WireClient } from '../../support/wire-client.ts';

/*
 * Compares the four-letter words with those of Java. Two servers in the same state must reply
 * identically except for times and names, since scripts parse the replies.
 */

const peers = ['java', 'zookeeper.jar'] as const;

/** The words in order. Those that reset statistics are followed by one that shows the effect. */
const words = [
  'ruok isro conf cons dump gtmk hash srvr stat wchc wchp wchs dirs'.split(' '),
  ['crst', 'cons', 'srst', 'srvr', 'stmk\0\0\0\0\0\0\u0001\u0003', 'gtmk'],
  // Unknown and removed words: the connection is closed without a reply.
  ['nope', 'kill', 'reqs', 'lsnp', 'RUOK'],
].flat();

peerTest('every four-letter word has the same lines as in Java', peers, () =>
  withTwoServers({}, async (java, subject) => {
    for (const word of words) {
      const [expected, actual] = await Promise.all([say(java, word), say(subject, word)]);
      assert.equal(lines(actual), lines(expected), word);
    }
  }),
);

peerTest(
  'envi has the lines of Java in the same order, followed by older ones and those of Node',
  peers,
  () =>
    withTwoServers({}, async (java, subject) => {
      const [expected, actual] = await Promise.all([say(java, 'envi'), say(subject, 'envi')]);
      const further = [
        'os.memory.free',
        'os.memory.max',
        'os.memory.total',
        'node.version',
        'node.path',
      ];
      const linesOf = (text: string): string[] =>
        text.split('\n').map((line) => line.split('=')[0] ?? '');
      assert.deepEqual(linesOf(actual), [...linesOf(expected).slice(0, -1), ...further, '']);
    }),
);

/**
 * Metrics of Java's queues, caches, threads and handshakes that do not exist in a
 * standalone Meerkat.
 */
const withoutCounterpart = new Set(
  `add_dead_watcher_stall_time cnxn_closed_without_zk_server_running dead_watchers_cleared dead_watchers_queued
  ensemble_auth_fail ensemble_auth_skip ensemble_auth_success insecure_admin_count outstanding_changes_queued
  outstanding_changes_removed prep_processor_request_queued request_commit_queued
  requests_not_forwarded_to_commit_processor response_packet_cache_hits response_packet_cache_misses
  response_packet_get_children_cache_hits response_packet_get_children_cache_misses
  skip_learner_request_to_next_processor_count stale_replies stale_requests sync_processor_request_queued
  tls_handshake_exceeded unsuccessful_handshake`.split(/\s+/),
);
/** Meerkat's own metrics. */
const own = [
  'zk_meerkat_fair_service_waits',
  'zk_meerkat_watch_replays',
  'zk_meerkat_skipped_watch_replays',
  'zk_meerkat_io_threads',
  'zk_meerkat_io_thread_failures',
  'zk_meerkat_io_thread_connections',
  'zk_meerkat_io_thread_moves',
  'zk_meerkat_cores',
  'zk_meerkat_tls_connections',
  'zk_meerkat_sync_overdue_seconds',
  'zk_meerkat_start_time_seconds',
  'zk_meerkat_memory_used_bytes',
  'zk_meerkat_memory_limit_bytes',
  'zk_meerkat_memory_refused_writes',
  'zk_meerkat_data_bytes',
  'zk_meerkat_data_quota_bytes',
  'zk_meerkat_acl_bytes',
  'zk_meerkat_acl_quota_bytes',
  'zk_meerkat_heap_used_bytes',
  'zk_meerkat_heap_limit_bytes',
  'zk_meerkat_acls',
];
/** Summaries that a standalone Meerkat also has. */
const summaries = new Set(
  `latency client_response_size file_descriptor_count dbinittime fsynctime node_changed_watch_count
  node_children_watch_count node_created_watch_count node_deleted_watch_count readlatency restore_time snapshottime
  startup_snap_load_time startup_txns_load_time startup_txns_loaded sync_processor_batch_size updatelatency
  election_time follower_sync_time observer_sync_time unavailable_time`.split(/\s+/),
);
/** The name of a summary metric; null for other metrics. */
const summaryOf = (name: string): string | null =>
  /^(?:avg|min|max|cnt|sum|p\d+)_(.*)$/.exec(name)?.[1] ?? null;

peerTest('mntr has only metrics of Java, and all that apply', peers, () =>
  withTwoServers({}, async (java, subject) => {
    const expected = keys(await say(java, 'mntr'), '\t');
    const actual = keys(await say(subject, 'mntr'), '\t');
    assert.deepEqual(
      actual.filter((key) => !expected.includes(key) && !own.includes(key)),
      [],
    );
    const missing = expected
      .filter((key) => !actual.includes(key))
      .map((key) => key.slice('zk_'.length));
    assert.deepEqual(
      missing.filter((name) => {
        const summary = summaryOf(name);
        return summary === null ? !withoutCounterpart.has(name) : summaries.has(summary);
      }),
      [],
    );
  }),
);

peerTest('mntr counts operations and TTL znodes as Java does', peers, () =>
  withTwoServers({ extendedTypesEnabled: 'true' }, async (...servers) => {
    const [expected, actual] = await Promise.all(servers.map(countsAfterRequests));
    assert.deepEqual(actual, expected);
  }),
);

async function countsAfterRequests(server: ServerProcess): Promise<string[]> {
  const zk = await connect(server.connectString, { sessionTimeoutMs: 40_000 });
  await zk.create('/ttl', '', { mode: 'persistentWithTtl', ttlMs: 3_600_000 });
  await zk.multi([{ op: 'setData', path: '/ttl', data: 'a' }]);
  await zk.multiRead([{ op: 'getData', path: '/ttl' }]);
  await zk.setData('/ttl', 'b');
  await zk.setAcl('/ttl', (await zk.getAcl('/ttl')).acl);
  await Promise.all([zk.getChildren('/'), zk.getEphemerals(), zk.sync('/'), zk.whoAmI()]);
  await zk.delete('/ttl');
  await Promise.allSettled([zk.getData('/ttl'), zk.delete('/ttl'), zk.create('/n')]);
  await zk.close();
  const counts = (await say(server, 'mntr')).match(/^zk_(op_count|ttl_node)_.*/gm) ?? [];
  return counts.sort();
}

peerTest('hash has the same digests as Java for the same transactions', peers, () =>
  withServer({ target: 'java' }, async (java) => {
    const connection = await prepare(java);
    for (let xid = 100; xid < 700; xid++) {
      connection.send(encodeRequest(xid, ...op.setData('/n', `${xid}`)));
    }
    for (let replies = 0; replies < 600; replies++) await connection.next();
    const running = await say(java, 'hash');
    assert.equal(running.split('\n').length, 5);
    connection.destroy();
    await java.stop();
    const directory = temporaryDirectory('hash');
    cpSync(java.directory, directory, { recursive: true });
    await java.restart();
    const expected = await say(java, 'hash');
    await withServer({ target: defaultTarget, directory }, async (subject) => {
      const actual = await say(subject, 'hash');
      assert.equal(actual, expected);
      assert.equal(actual, running);
    });
  }),
);

peerTest('only srvr is enabled without a whitelist', peers, () =>
  withTwoServers({ '4lw.commands.whitelist': 'srvr, isro,mntr' }, async (java, subject) => {
    for (const word of ['ruok', 'conf', 'stat', 'wchs', 'isro', 'srvr', 'stmk12345678', 'nope']) {
      const [expected, actual] = await Promise.all([say(java, word), say(subject, word)]);
      assert.equal(lines(actual), lines(expected), word);
    }
  }),
);

/** Starts a Java server and the server under test with the same session, nodes and watches. */
function withTwoServers(
  config: Readonly<Record<string, string>>,
  use: (java: ServerProcess, subject: ServerProcess) => Promise<void>,
): Promise<void> {
  return withServer({ target: 'java', config }, (java) =>
    withServer({ target: defaultTarget, config }, async (subject) => {
      const connections = await Promise.all([prepare(java), prepare(subject)]);
      await use(java, subject);
      for (const connection of connections) connection.destroy();
    }),
  );
}

async function prepare(server: ServerProcess): Promise<RawConnection> {
  const connection = await RawConnection.connect(server.port, { timeoutMs: 30_000 });
  const client = new WireClient(connection);
  await client.call(op.create('/n'));
  await client.call(op.ephemeral('/n/e'));
  await client.call(op.getData('/n', true));
  await client.call(op.exists('/none', true));
  await client.call(op.onPathWith(OpCode.addWatch, '/p', AddWatchMode.persistentRecursive));
  return connection;
}

function say(server: ServerProcess, word: string): Promise<string> {
  return fourLetterWord(server.port, word);
}

/**
 * Removes the parts of a reply that depend on the server, and sorts lists without a defined order.
 */
function lines(text: string): string {
  const masked = text
    .split('\n')
    // Java removes empty buckets with a delay.
    .filter((line) => !line.startsWith('0 expire at '))
    .map((line) => line.replace(/^(\w+ Sets )\(\d+\)/, '$1'))
    .map((line) => line.replace(/^(Zookeeper version: |dataDir=|dataLogDir=).*/, '$1'))
    .map((line) => line.replace(/^(clientPort=)\d+/, '$1'))
    // A snapshot of 3.9 also has the zxid at its end.
    .map((line) =>
      line.replace(/^(dataDirSize=|dataLogSize=|datadir_size: |logdir_size: )\d+/, '$1'),
    )
    // In Java, the connection of the four-letter word itself has a time here.
    .map((line) => line.replace(/at the end of their handshake:$/, 'at TIME:'))
    .map((line) => line.replace(/at \w{3} \w{3} \d+ [\d:]+ \w+ \d+:$/, 'at TIME:'))
    .map((line) => line.replace(/0x1[0-9a-f]{10,}/g, 'SESSION').replace(/:\d{4,5}\b/g, ':PORT'))
    .map((line) => line.replace(/\b(est|lresp|llat|minlat|avglat|maxlat)=[\d.]+/g, '$1=N'))
    // The count depends on how often the server was polled at its start.
    .map((line) => line.replace(/^(Latency min\/avg\/max|Received|Sent): .*/, '$1'));
  const isList = /^(\s|\d expire|Connections Sets|\/)/m.test(text);
  return (isList ? masked.sort() : masked).join('\n');
}

function keys(text: string, separator: string): string[] {
  return text
    .split('\n')
    .filter((line) => line.includes(separator))
    .map((line) => line.slice(0, line.indexOf(separator)));
}
