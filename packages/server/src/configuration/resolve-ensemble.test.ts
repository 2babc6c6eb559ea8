import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { defaultEnsembleConfig, type EnsembleConfig, votersOf } from '@meerkat/engine';
import { readZooCfg as read } from '../testing/configuration-files.ts';

const basics = 'dataDir=$DIR\nclientPort=2181\ninitLimit=7\nsyncLimit=3\n';
const three = 'server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=[::1]:2888:3888\n';
const myid = { myid: '2\n' };

function readEnsemble(
  t: TestContext,
  text: string,
  files: Record<string, string> = myid,
): EnsembleConfig {
  const { ensemble } = read(t, text, files).config.replica;
  assert.ok(ensemble !== null, 'the members form an ensemble');
  return ensemble;
}

function errorOf(t: TestContext, text: string, files: Record<string, string> = myid): string {
  try {
    read(t, text, files);
  } catch (error) {
    assert.equal((error as Error).name, 'ConfigurationError');
    return (error as Error).message.replace(/^\/\S*\/(zoo|myid)/, '$1');
  }
  return assert.fail('the configuration was accepted');
}

test('three server.N lines and a myid configure a member, with defaults for all other keys', (t) => {
  const { config, notices } = read(t, basics + three, myid);
  const { ensemble, serverId } = config.replica;
  assert.ok(ensemble !== null);
  assert.equal(serverId, 2);
  const { members, ...rest } = ensemble;
  assert.deepEqual([...members.members.keys()], [1, 2, 3]);
  assert.deepEqual(rest, {
    ...defaultEnsembleConfig,
    myId: 2,
    initLimitTicks: 7,
    syncLimitTicks: 3,
    election: { ...defaultEnsembleConfig.election, helloTimeoutMs: 3 * 3000 },
  });
  assert.deepEqual(notices, []);
});

test('the keys of an ensemble are converted to their units', (t) => {
  const ensemble = readEnsemble(
    t,
    `${basics}${three}tickTime=500
connectToLearnerMasterLimit=4
electionAlg=3
quorumListenOnAllIPs=true
leaderServes=no
cnxTimeout=1000
quorumCnxnTimeoutMs=700
electionPortBindRetry=0
tcpKeepAlive=true
zookeeper.fastleader.minNotificationInterval=20
fastleader.maxNotificationInterval=2000
leader.maxTimeToWaitForEpoch=1200
leaderConnectDelayDuringRetryMs=10
leader.maxConcurrentSnapSyncs=2
leader.maxConcurrentDiffSyncs=3
observer.reconnectDelayMs=5
observer.election.DelayMs=6
multiAddress.enabled=true
commitLogCount=100
snapshotSizeFactor=-1
oraclePath=$DIR/oracle
`,
    { ...myid, oracle: '1' },
  );
  assert.deepEqual(
    { ...ensemble, members: null, oracle: ensemble.oracle?.isChosen() },
    {
      ...defaultEnsembleConfig,
      myId: 2,
      members: null,
      oracle: true,
      initLimitTicks: 7,
      syncLimitTicks: 3,
      connectLimitTicks: 4,
      epochWaitMs: 1200,
      redialDelayMs: 10,
      listenOnAllIps: true,
      election: {
        ...defaultEnsembleConfig.election,
        connectTimeoutMs: 1000,
        helloTimeoutMs: 700,
        finalizeWaitMs: 200,
        notificationIntervalMinMs: 20,
        notificationIntervalMaxMs: 2000,
        listenAttemptsMax: 0,
        multiAddressEnabled: true,
      },
      leaderServes: false,
      commitLogCount: 500,
      snapshotSizeFactor: -1,
      snapSyncsMax: 2,
      diffSyncsMax: 3,
      observerReconnectDelayMs: 5,
      observerElectionDelayMs: 6,
    },
  );
  assert.equal(read(t, `${basics}${three}tcpKeepAlive=true`, myid).config.peers.keepAlive, true);
});

test('group and weight lines configure a hierarchical quorum', (t) => {
  const { members } = readEnsemble(t, `${basics}${three}group.1=1:2\ngroup.2=3\nweight.3=0\n`);
  assert.deepEqual(members.groups?.get(3), 2);
  assert.equal(members.weights.get(3), 0);
  assert.match(errorOf(t, `${basics}${three}group.1=1:2\n`), /Server 3 is in no group/);
});

test('a single voter forms an ensemble when standaloneEnabled is false', (t) => {
  const one = `${basics}server.2=b:2888:3888\nserver.5=c:2888:3888:observer\n`;
  const { members, standaloneEnabled } = readEnsemble(t, `${one}standaloneEnabled=false`);
  assert.deepEqual([votersOf(members), standaloneEnabled], [[2], false]);
  assert.match(errorOf(t, one), /observers of a standalone server; set standaloneEnabled=false/);
});

test('errors about myid contain the valid ids', (t) => {
  const text = basics + three;
  assert.equal(
    errorOf(t, text, {}),
    "myid: Cannot read the id of this server: the file does not exist; create it with the N of this server's server.N line, one of 1, 2, 3. After a loss of its data, that is safe if dataDir and dataLogDir are mounted and otherwise empty: the leader sends the data, so restore no copy. With an ensemble folder, meerkat member replace and meerkat set-up create the file; see docs/guides/recovery.md#replace-a-disk",
  );
  assert.match(errorOf(t, text, { myid: 'two' }), /it is "two", expected one of 1, 2, 3/);
  assert.match(errorOf(t, text, { myid: '' }), /it is empty, expected one of/);
  assert.match(
    errorOf(t, text, { myid: '4' }),
    /its id is 4, but the server\.N lines have 1, 2, 3/,
  );
  const far = 'server.255=d:2888:3888\n';
  assert.match(
    errorOf(t, `${text}${far}extendedTypesEnabled=true`, { myid: '255' }),
    /it is 255, expected at most 254/,
  );
});

test('an ensemble does not start without initLimit and syncLimit', (t) => {
  const bare = `dataDir=$DIR\nclientPort=2181\n${three}`;
  assert.match(errorOf(t, bare), /^zoo\.cfg: .*without initLimit; add a line like initLimit=10/);
  assert.match(errorOf(t, `${bare}initLimit=5`), /without syncLimit; add a line like syncLimit=5/);
  assert.match(errorOf(t, `${bare}initLimit=0`), /without initLimit/);
  assert.match(errorOf(t, `${basics}${three}electionAlg=0`), /electionAlg is "0", expected 3/);
});

test('server.N lines that contradict each other or clientPort are refused', (t) => {
  const line = 'server.2=b:2888:3888;127.0.0.1:2191\n';
  const others = 'server.1=a:2888:3888\nserver.3=c:2888:3888\n';
  assert.match(
    errorOf(t, basics + line + others),
    /two addresses: clientPort is 0\.0\.0\.0:2181, but server\.2 has 127\.0\.0\.1:2191/,
  );
  const without = basics.replace('clientPort=2181\n', '') + line + others;
  const { listener } = read(t, without, myid).config;
  assert.deepEqual([listener.host, listener.port], ['127.0.0.1', 2191]);
  assert.match(
    errorOf(t, `${basics}${others}server.2=a:2888:3889\n`),
    /server\.1 and server\.2 both use a:2888/,
  );
  assert.match(
    errorOf(t, `${basics}${others}server.2=b:2888:3888\nserver.2=d:2888:3888\n`),
    /^zoo\.cfg:8: Cannot have two members server\.2: line 7 has b:2888:3888, and this line has d:2888:3888;/,
  );
});

test('members are read from a dynamic file, with the version in its name', (t) => {
  const text = `${basics}dynamicConfigFile=$DIR/zoo.cfg.dynamic.1000000a2\nreconfigEnabled=true\n`;
  const name = 'zoo.cfg.dynamic.1000000a2';
  const next = 'server.2=b:2888:3888:participant;0.0.0.0:2181\nversion=1000000b1';
  const files = { ...myid, [name]: three, 'zoo.cfg.dynamic.next': next };
  const { members, proposedMembers, dynamicFile } = readEnsemble(t, text, files);
  assert.equal(members.version, 0x1_0000_00a2);
  assert.equal(proposedMembers?.version, 0x1_0000_00b1);
  assert.match(dynamicFile ?? '', /zoo\.cfg\.dynamic$/);
  const disabled = readEnsemble(t, text.replace('reconfigEnabled=true', ''), files);
  assert.deepEqual([disabled.proposedMembers, disabled.dynamicFile], [null, null]);

  const refused = (content: string): string => errorOf(t, text, { ...myid, [name]: content });
  assert.match(refused(`${three}version=5`), /:4: Cannot read the version: it is not allowed here/);
  // Without its list of members, a member would start as a standalone server with old data.
  for (const content of ['', 'group.1=1:2\n']) {
    assert.match(refused(content), /Cannot find the members: this file has no server\.N line; add/);
  }
  assert.match(
    errorOf(t, text, myid),
    /a2: Cannot read the configuration: no such file or directory \(ENOENT\); it is the dynamicConfigFile of .*zoo\.cfg: correct/,
  );
  assert.match(refused(`${three}tickTime=5`), /Cannot read tickTime: only server\.N/);
});

test('a member that has stored its removal starts with its last line, and no other does', (t) => {
  const text = `${basics}dynamicConfigFile=$DIR/zoo.cfg.dynamic.200000010\nreconfigEnabled=true\n`;
  const others = three.replace(/^server\.2=.*$/m, 'server.4=d:2888:3888;2181');
  const at = (host: string): string => `${others}server.2=${host}:2888:3888;2181`;
  const removal = { ...myid, 'zoo.cfg.dynamic.200000010': others };
  const files = {
    ...removal,
    'zoo.cfg.dynamic.ff': at('oldest'),
    'zoo.cfg.dynamic.1000000a2': at('last'),
    'zoo.cfg.dynamic.200000000': others,
    'zoo.cfg.dynamic.200000001': 'server.2=damaged',
    'zoo.cfg.dynamic.300000000': at('unselected'),
  };
  const { members, removedSelf } = readEnsemble(t, text, files);
  assert.deepEqual([members.members.has(2), removedSelf?.addresses[0]?.host], [false, 'last']);
  const unknown = /Cannot find this server among the members/;
  assert.match(errorOf(t, text, removal), unknown);
  assert.match(errorOf(t, text.replace('reconfigEnabled=true', ''), files), unknown);
});

test('a member that is being added starts with the proposed configuration', (t) => {
  const text = `${basics}dynamicConfigFile=$DIR/zoo.cfg.dynamic.1000000a2\nreconfigEnabled=true\n`;
  const others = three.replace(/^server\.2=.*$/m, 'server.4=d:2888:3888;2181');
  const next = `${others}server.2=b:2888:3888:participant;0.0.0.0:2181\nversion=1000000b1`;
  const files = { ...myid, 'zoo.cfg.dynamic.1000000a2': others, 'zoo.cfg.dynamic.next': next };
  const ensemble = readEnsemble(t, text, files);
  assert.equal(ensemble.myId, 2);
  assert.equal(ensemble.members.members.has(2), false);
  assert.match(errorOf(t, text, { ...files, 'zoo.cfg.dynamic.next': others }), /add server\.2=/);
});

test('questionable members are logged as warnings', (t) => {
  const warningsOf = (text: string): readonly string[] => {
    return read(t, basics + text, myid).notices.map(({ level, message }) => `${level} ${message}`);
  };
  assert.match(
    warningsOf(`${three}server.4=d:2888:3888\n`)[0] ?? '',
    /4 voting servers tolerate no more failures than 3/,
  );
  assert.match(
    warningsOf('server.1=a:1:2\nserver.2=b:1:2\n')[0] ?? '',
    /with 2 voting servers, the ensemble stops when one fails; three/,
  );
  assert.match(
    warningsOf(`${three}${three}`)[0] ?? '',
    /server\.1 occurs twice in .*zoo\.cfg; the last line is used/,
  );
  assert.deepEqual(warningsOf(`${three}peerType=observer\n`), [
    'warn peerType is observer, but server.2 is a participant; the server.2 line is used',
  ]);
});
