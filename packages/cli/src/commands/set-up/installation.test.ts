import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseQuorumConfig } from '@meerkat/engine';
import { readConfigurationFile } from '@meerkat/server/offline';
import {
  beginRotationStep,
  confirmRotationStep,
  renewCertificates,
} from '../../folder/change-ensemble.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import { type Member, parseMembers } from '../../folder/manifest.ts';
import { modelIn, writeMemberDirectory } from '../../folder/member-files.ts';
import { readRevision, type SettingsRecord } from '../../folder/settings-record.ts';
import { unitText } from '../../machine/unit-text.ts';
import { removeMember } from '../../testing/folder-members.ts';
import { createEnsemble } from '../init/create-ensemble.ts';
import { Installation } from './installation.ts';
import { readMemberDirectory } from './member-directory.ts';
import type { Consent } from './settings-change.ts';

const manifest = { members: parseMembers('zk1,zk2,zk3'), users: [], rotation: null };

/** A folder of `meerkat init`, and the place of a member's files on a machine. */
class Machine {
  readonly root = fs.mkdtempSync(join(tmpdir(), 'meerkat-set-up-'));
  readonly folder = new InitFolder(join(this.root, 'cluster'));
  /** The revision in the ensemble; null while that is out of reach. */
  recorded: SettingsRecord | null = null;

  static async create(t: TestContext): Promise<Machine> {
    const machine = new Machine();
    t.after(() => fs.rmSync(machine.root, { recursive: true }));
    await createEnsemble(machine.folder, manifest, 30);
    return machine;
  }

  path(name = ''): string {
    return join(this.root, 'home', name);
  }

  /** Returns the changed files and keys. */
  async setUp(directory = this.folder.member(1), consent: Consent = {}): Promise<string[]> {
    const installation = new Installation(this.path(), readMemberDirectory(directory));
    installation.compare(this.recorded, consent);
    const { changedFiles, changedKeys } = installation;
    await installation.removeFormerOwner();
    await installation.writeFiles();
    await installation.writeSettings();
    if (this.recorded !== null) this.recorded = installation.record;
    return [...changedFiles, ...changedKeys];
  }

  /** Prepares a restore of these members, without access to the directory. */
  async restore(...lines: string[]): Promise<void> {
    const directory = this.copy('of-root');
    const installation = new Installation(this.path(), readMemberDirectory(directory));
    fs.rmSync(directory, { recursive: true });
    const stored = parseQuorumConfig(lines.join('\n'));
    installation.compareRestoredMembers(stored);
    await installation.takeRestoredMembers(stored);
  }

  /** Leaves the files of a server that has served, and whose members are now 1 and 7. */
  serve(): void {
    fs.writeFileSync(this.path('data/version-2/currentEpoch'), '3');
    fs.writeFileSync(this.path('data/version-2/log.1'), 'writes');
    const lines = 'server.1=zk1:2888:3888;;2281\nserver.7=zk7:2888:3888;;2281';
    fs.writeFileSync(this.path('zoo.cfg.dynamic.300000001'), lines);
    const text = this.read('zoo.cfg').replace(/^(server\.|secureClientPort).*\n/gm, '');
    fs.writeFileSync(this.path('zoo.cfg'), `${text}dynamicConfigFile=zoo.cfg.dynamic.300000001\n`);
  }

  read(name: string): string {
    return fs.readFileSync(this.path(name), 'utf8');
  }

  get replica() {
    return readConfigurationFile(this.path('zoo.cfg')).config.replica;
  }

  get memberIds(): number[] {
    return [...(this.replica.ensemble?.members.members.keys() ?? [])];
  }

  /** Keeps a copy of the directory of member 1. */
  copy(name: string): string {
    fs.cpSync(this.folder.member(1), join(this.root, name), { recursive: true });
    return join(this.root, name);
  }
}

test('a repetition applies certificates and settings, but no data and no members', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  assert.deepEqual(fs.readdirSync(machine.path('data/version-2')), ['log.1', 'snapshot.0']);
  machine.serve();
  assert.deepEqual(await machine.setUp(), []);
  await renewCertificates(machine.folder, manifest, 30);
  await removeMember(machine.folder, 3);
  assert.deepEqual(await machine.setUp(), [
    'client.properties',
    'member.pem',
    'server.pem',
    'tools.pem',
  ]);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), '# a \\\ntickTime = 5\\\n  00\n');
  assert.deepEqual(await machine.setUp(), ['tickTime']);
  assert.deepEqual([machine.replica.tickTimeMs, machine.memberIds], [500, [1, 7]]);
  assert.equal(machine.read('data/version-2/log.1'), 'writes');
});

test('a member with a new disk gets its id, but not the first data', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  machine.serve();
  fs.rmSync(machine.path('data'), { recursive: true });
  await machine.setUp();
  assert.deepEqual(fs.readdirSync(machine.path('data')), ['myid']);
  assert.deepEqual(machine.memberIds, [1, 7]);
});

test('another member or ensemble is refused as long as the machine has data', async (t) => {
  const [machine, other] = [await Machine.create(t), await Machine.create(t)];
  await machine.setUp();
  machine.serve();
  await assert.rejects(machine.setUp(other.folder.member(1)), /has the data of another ensemble/);
  await assert.rejects(machine.setUp(machine.folder.member(2)), /has the data of member 1/);
  fs.rmSync(machine.path('data/myid'));
  await assert.rejects(machine.setUp(machine.folder.member(2)), /data of CN=Meerkat server 1/);
  fs.rmSync(machine.path('data'), { recursive: true });
  await machine.setUp(other.folder.member(2));
  assert.deepEqual([machine.replica.serverId, machine.memberIds], [2, [1, 2, 3]]);
});

test('a directory that is used, removed, invalid or none is refused', async (t) => {
  const machine = await Machine.create(t);
  const { folder } = machine;
  await assert.rejects(machine.setUp(folder.path), /it has no zoo.cfg/);
  fs.writeFileSync(folder.member(1, 'data/version-2/currentEpoch'), '1');
  await assert.rejects(machine.setUp(), /a server has run in it/);
  await removeMember(folder, 2);
  await assert.rejects(machine.setUp(folder.member(2)), /the member was removed/);
  fs.appendFileSync(folder.member(3, 'zoo.cfg'), 'tickTime=soon\n');
  await assert.rejects(machine.setUp(folder.member(3)), /tickTime is "soon"/);
  assert.equal(fs.existsSync(machine.path()), false);
});

test('each step that replaces the authorities is taken, and none is taken back', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  const beganMs = Date.now();
  for (const step of [1, 2, 3]) {
    const earlier = machine.copy(`before-${step}`);
    t.mock.method(Date, 'now', () => beganMs + step * 2000);
    await confirmRotationStep(machine.folder, await beginRotationStep(machine.folder, 30));
    assert.notDeepEqual(await machine.setUp(), []);
    assert.deepEqual(await machine.setUp(earlier), []);
  }
});

test('a setting that was changed on the machine is not overwritten', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  fs.appendFileSync(machine.path('zoo.cfg'), 'tickTime=500\n');
  await assert.rejects(machine.setUp(), /has values of its own for tickTime\./);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'tickTime=500\n');
  assert.deepEqual(await machine.setUp(), ['tickTime']);
});

test('an older copy takes no change back, and a second change needs no update', async (t) => {
  const machine = await Machine.create(t);
  const file = machine.folder.member(1, 'zoo.cfg');
  await machine.setUp();
  const first = machine.copy('first');
  fs.appendFileSync(file, 'backup.keep=90d\nsyncLimit=6\n');
  await machine.setUp();
  const second = machine.copy('second');
  fs.appendFileSync(file, 'backup.keep=forever\n');
  assert.deepEqual(await machine.setUp(), ['backup.keep']);
  await assert.rejects(machine.setUp(first), /syncLimit: "6" -> "5"\n.*"forever" -> not set/);
  await assert.rejects(machine.setUp(second), /"forever" -> "90d"\n.*--revert backup.keep$/);
  assert.match(machine.read('zoo.cfg'), /backup.keep=forever/);
  assert.deepEqual(await machine.setUp(second, { revert: ['backup.keep'] }), ['backup.keep']);
});

test('a new machine does not get the settings of an older copy', async (t) => {
  const machine = await Machine.create(t);
  machine.recorded = readRevision(machine.folder.member(1));
  const older = machine.copy('older');
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'backup.keep=forever\n');
  await machine.setUp();
  fs.rmSync(machine.path(), { recursive: true });
  await assert.rejects(machine.setUp(older), /would take later changes back/);
  assert.equal(fs.existsSync(machine.path()), false);
});

test('a key is removed only when it is named, also with the files of 0.4.0', async (t) => {
  const machine = await Machine.create(t);
  const file = machine.folder.member(1, 'zoo.cfg');
  await machine.setUp();
  for (const path of [file, machine.path('zoo.cfg')]) fs.rmSync(`${path}.revision`);
  fs.writeFileSync(file, machine.read('zoo.cfg').replace('audit.enable', 'audit.enabel'));
  await assert.rejects(machine.setUp(), /lacks keys.*\n {2}audit.enable: "true" -> not set/);
  await assert.rejects(machine.setUp(undefined, { remove: ['syncLimit'] }), /lacks keys/);
  await machine.setUp(undefined, { remove: ['audit.enable'] });
  assert.doesNotMatch(machine.read('zoo.cfg'), /audit.enable/);
});

test('a client port changes with zoo.cfg, unless the line of the member has it', async (t) => {
  const machine = await Machine.create(t);
  const file = machine.folder.member(1, 'zoo.cfg');
  await machine.setUp();
  machine.serve();
  fs.appendFileSync(file, 'clientPort=2181\nclientPortAddress=127.0.0.1\n');
  assert.deepEqual(await machine.setUp(), ['clientPort', 'clientPortAddress']);
  assert.match(machine.read('zoo.cfg'), /^clientPortAddress=127.0.0.1$/m);
  fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll('2281', '2282'));
  const next = new Installation(machine.path(), readMemberDirectory(machine.folder.member(1)));
  assert.deepEqual([next.changedKeys, next.ignoredKeys], [[], ['secureClientPort']]);
});

test('a plain port that a reconfiguration has closed is opened only on request', async (t) => {
  const machine = await Machine.create(t);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'clientPort=2181\n');
  await machine.setUp();
  machine.serve();
  assert.deepEqual(await machine.setUp(), []);
  fs.writeFileSync(machine.path('zoo.cfg'), machine.read('zoo.cfg').replace('clientPort=2181', ''));
  await assert.rejects(machine.setUp(), /it would open clientPort/);
  assert.deepEqual(await machine.setUp(undefined, { revert: ['clientPort'] }), ['clientPort']);
});

test('a new ensemble may begin with skipACL, but a new disk or a restore does not add it', async (t) => {
  const machine = await Machine.create(t);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'skipACL=yes\n');
  const directory = readMemberDirectory(machine.folder.member(1));
  const installation = new Installation(machine.path(), directory);
  const closed = directory.base ?? assert.fail();
  installation.compare(null, {});
  assert.throws(() => installation.compare(closed, {}), /every client can/);
  assert.throws(() => installation.compareRestored(closed, {}), /every client can/);
  installation.compareRestored(installation.record, {});
});

test('a restore needs the voters, groups and weights of the backup', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  const third = 'server.3=zk3:2888:3888';
  const compare = (...more: string[]) =>
    machine.restore('server.1=zk1:2888:3888', 'server.2=zk2:2888:3888', ...more);
  await compare(third, 'server.4=zk4:2888:3888:observer');
  await assert.rejects(compare(), /other voters than the backup.*\nserver.1=.*\nserver.2=.*$/);
  await assert.rejects(compare(third, 'group.1=1:2:3'), /\ngroup.1=1:2:3\n/);
});

test('a restore takes the observers and client ports of the backup', async (t) => {
  const machine = await Machine.create(t);
  const file = machine.folder.member(1, 'zoo.cfg');
  const text = fs.readFileSync(file, 'utf8').replace(';;', ';2181;');
  fs.writeFileSync(file, `${text}clientPort=2181\nserver.4=zk4:2888:3888:observer\n`);
  await machine.setUp();
  const linesAt = (host: string) =>
    [1, 2, 3].map((id) => `server.${id}=${host}${id}:2888:3888;;2282`);
  await machine.restore(...linesAt('elsewhere'), 'version=100000007');
  await machine.restore(...linesAt('zk'), 'version=0');
  assert.deepEqual(machine.memberIds, [1, 2, 3, 4]);
  await machine.restore(...linesAt('zk'), 'server.5=zk5:2888:3888:observer', 'version=100000007');
  const { port, secure } = readConfigurationFile(machine.path('zoo.cfg')).config.listener;
  assert.deepEqual([machine.memberIds, port, secure?.port], [[1, 2, 3, 5], null, 2282]);
});

test('an adopted directory has its own id, also beside the data of another member', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  const file = machine.folder.member(2, 'zoo.cfg');
  fs.rmSync(machine.folder.member(2, 'members-ca.pem'));
  fs.writeFileSync(
    file,
    fs.readFileSync(file, 'utf8').replace('=data', `=${machine.path('data')}`),
  );
  const { id, warnings } = readMemberDirectory(machine.folder.member(2));
  assert.deepEqual([id, warnings], [2, []]);
});

test('a rebuilt directory does not install the secret of another member', async (t) => {
  const machine = await Machine.create(t);
  const { folder } = machine;
  fs.appendFileSync(folder.member(1, 'zoo.cfg'), 'ssl.keyStore.password=first\n');
  fs.appendFileSync(folder.member(2, 'zoo.cfg'), 'ssl.keyStore.password=second\n');
  await machine.setUp();
  const [model, recorded] = [modelIn(folder.member(2, 'zoo.cfg')), readRevision(machine.path())];
  await writeMemberDirectory(
    folder,
    manifest.members[0] as Member,
    manifest.members,
    model,
    recorded,
  );
  await assert.rejects(machine.setUp(), /take later changes back.*\n.*password: a secret/);
});

test('a secret is neither recorded nor printed, and is not taken back', async (t) => {
  const machine = await Machine.create(t);
  const file = machine.folder.member(1, 'zoo.cfg');
  fs.appendFileSync(file, 'ssl.keyStore.password=hunter1\n');
  await machine.setUp();
  const older = machine.copy('older');
  fs.appendFileSync(file, 'ssl.keyStore.password=hunter2\n');
  await machine.setUp();
  await assert.rejects(machine.setUp(older), /password: a secret -> a secret\n/);
  assert.doesNotMatch(machine.read('zoo.cfg.revision'), /hunter/);
});

test('a directory with older certificates still applies its settings', async (t) => {
  const machine = await Machine.create(t);
  const older = machine.copy('older');
  const nowMs = Date.now();
  t.mock.method(Date, 'now', () => nowMs + 2000);
  await renewCertificates(machine.folder, manifest, 30);
  await machine.setUp();
  fs.appendFileSync(join(older, 'zoo.cfg'), 'syncLimit=6\n');
  assert.deepEqual(await machine.setUp(older), ['syncLimit']);
});

test('a directory without keys works only on a machine that has them', async (t) => {
  const machine = await Machine.create(t);
  const keyless = machine.copy('keyless');
  for (const name of ['member', 'server', 'tools']) fs.rmSync(join(keyless, `${name}.pem`));
  await assert.rejects(machine.setUp(keyless), /no member.pem.*certificates renew/);
  await machine.setUp();
  assert.deepEqual(await machine.setUp(keyless), []);
});

test('the first log goes to dataLogDir, which cannot change without its logs', async (t) => {
  const machine = await Machine.create(t);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'dataLogDir=logs\n');
  await machine.setUp();
  assert.deepEqual(fs.readdirSync(machine.path('logs/version-2')), ['log.1']);
  assert.deepEqual(fs.readdirSync(machine.path('data/version-2')), ['snapshot.0']);
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'dataLogDir=elsewhere\n');
  await assert.rejects(machine.setUp(), /it changes dataLogDir/);
});

test('a link to the data directory is a dataLogDir that needs no move of the logs', async (t) => {
  const machine = await Machine.create(t);
  await machine.setUp();
  fs.symlinkSync('data', machine.path('link'));
  fs.appendFileSync(machine.folder.member(1, 'zoo.cfg'), 'dataLogDir=link\n');
  assert.deepEqual(await machine.setUp(), ['dataLogDir']);
  assert.deepEqual(fs.readdirSync(machine.path('data/version-2')), ['log.1', 'snapshot.0']);
});

test('the unit is that of the Debian package, with any path as one word', () => {
  const file = new URL('../../../../../deploy/systemd/meerkat.service', import.meta.url);
  const withoutComments = (text: string): string => text.replace(/^#.*\n/gm, '');
  assert.equal(
    withoutComments(unitText(['/usr/bin/meerkat'])),
    withoutComments(fs.readFileSync(file, 'utf8')),
  );
  assert.match(unitText(['/bin/node', '/a b/"%$']), /=\/bin\/node "\/a b\/\\"%%\$\$" server /);
});
