import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ConnectionLossError, type Reconfiguration } from '@meerkat/client';
import {
  isReconfigRefusal,
  isVoter,
  type QuorumConfig,
  reconfigured,
  votersOf,
} from '@meerkat/engine';
import { readConfigurationFile } from '@meerkat/server/offline';
import { Change } from '../../base/change.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import { parseMembers } from '../../folder/manifest.ts';
import { settingOf } from '../../folder/settings-file.ts';
import { adoptedFolder } from '../../testing/adopted-folder.ts';
import { addMembers, removeMember } from '../../testing/folder-members.ts';
import { createEnsemble } from '../init/create-ensemble.ts';
import { MemberChange } from './member-change.ts';
import type { RunningEnsemble } from './running-ensemble.ts';

/** Applies the engine's rules of reconfigurations. All members serve, unless they are `down`. */
class Ensemble implements RunningEnsemble {
  readonly folder: InitFolder;
  readonly down = new Set<number>();
  readonly printed: string[] = [];
  current: QuorumConfig;
  /** Called before and after each reconfiguration. */
  onStep = (): void => {};

  constructor(folder: InitFolder) {
    this.folder = folder;
    this.current = { ...keptConfig(folder, 1), version: 1 };
  }

  get change(): MemberChange {
    return this.changeWith(new Change(false, (line) => void this.printed.push(line)));
  }

  changeWith(change: Change): MemberChange {
    const { folder } = this;
    return new MemberChange({ folder, ensemble: this, resolve, change, days: 30, waitMs: 0 });
  }

  async config(): Promise<QuorumConfig> {
    return this.current;
  }

  async updateFolder(): Promise<void> {}

  async publishFolder(): Promise<void> {}

  async serving(): Promise<ReadonlySet<number>> {
    return new Set([...this.current.members.keys()].filter((id) => !this.down.has(id)));
  }

  async reconfig({
    joining = [],
    leaving = [],
    newMembers,
    fromConfig,
  }: Reconfiguration): Promise<void> {
    this.onStep();
    const request = {
      joiningServers: [joining].flat().join(),
      leavingServers: [leaving].flat().join(),
      newMembers: newMembers === undefined ? null : [newMembers].flat().join(),
      curConfigId: Number(fromConfig),
    };
    const options = { standaloneEnabled: false, multiAddressEnabled: false };
    const next = reconfigured(this.current, request, options);
    assert.ok(!isReconfigRefusal(next), JSON.stringify(next));
    this.current = { ...next, version: next.version + 1 };
    this.onStep();
  }

  /** The ensemble, the manifest, each zoo.cfg and the operator's file all have these members. */
  async assertMembers(voters: readonly number[], observers: readonly number[] = []): Promise<void> {
    const { members } = await this.folder.readManifest();
    const ids = [...voters, ...observers].sort((a, b) => a - b);
    assert.deepEqual(
      members.map(({ id }) => id),
      ids,
    );
    for (const config of [this.current, ...ids.map((id) => keptConfig(this.folder, id))]) {
      assert.deepEqual(
        [...config.members.keys()].sort((a, b) => a - b),
        ids,
      );
      assert.deepEqual(
        [...votersOf(config)].sort((a, b) => a - b),
        voters,
      );
    }
    const port = members[0]?.adopted ? 2181 : 2281;
    assert.equal(this.serversOf('admin'), members.map(({ host }) => `${host}:${port}`).join());
  }

  /** The plain client address in each line. */
  get addresses(): (string | null)[] {
    return [...this.current.members.values()].map(
      ({ client }) => client && `${client.host}:${client.port}`,
    );
  }

  /** Changes lines as an operator would. */
  setLines(...joining: string[]): Promise<void> {
    return this.reconfig({ joining, fromConfig: -1n });
  }

  serversOf(user: string): string | undefined {
    const text = fs.readFileSync(this.folder.user(user, 'client.properties'), 'utf8');
    return /^meerkat.server=(.*)/m.exec(text)?.[1];
  }
}

/** `zk<n>` and `alias<n>` have the same address. */
async function resolve(host: string): Promise<string[]> {
  const number = /^(?:zk|alias)(\d)$/.exec(host)?.[1];
  if (number === undefined) throw new Error('ENOTFOUND');
  return [`192.0.2.${number}`];
}

function keptConfig(folder: InitFolder, id: number): QuorumConfig {
  const { ensemble } = readConfigurationFile(
    folder.member(id, 'zoo.cfg'),
    {},
    {},
    folder.member(id, 'data'),
  ).config.replica;
  return ensemble?.members ?? assert.fail();
}

function manifestText({ path }: InitFolder): string {
  return fs.readFileSync(join(path, 'ensemble.json'), 'utf8');
}

function newPath(t: TestContext): string {
  const parent = fs.mkdtempSync(join(tmpdir(), 'meerkat-member-'));
  t.after(() => fs.rmSync(parent, { recursive: true }));
  return join(parent, 'cluster');
}

async function created(t: TestContext): Promise<Ensemble> {
  const folder = new InitFolder(newPath(t));
  const manifest = { members: parseMembers('zk1,zk2,zk3'), users: ['orders'], rotation: null };
  await createEnsemble(folder, manifest, 30, [settingOf('admin.clusterName', 'Zürich')]);
  return new Ensemble(folder);
}

/** The change fails, and leaves the ensemble and the files as they were. */
async function assertRefused(ensemble: Ensemble, change: () => Promise<void>, message: RegExp) {
  const state = async () => [
    ensemble.current,
    await ensemble.folder.readManifest(),
    fs.readdirSync(ensemble.folder.path),
  ];
  const before = await state();
  await assert.rejects(change(), message);
  assert.deepEqual(await state(), before);
}

test('a new member votes, and is in the files of others, only when it has caught up', async (t) => {
  const ensemble = await created(t);
  const { folder, change } = ensemble;
  fs.appendFileSync(folder.member(1, 'zoo.cfg'), 'tickTime=500\nleaderPriority=2\nown=a.key\n');
  fs.writeFileSync(folder.member(1, 'a.key'), 'secret');
  ensemble.down.add(4);
  await assert.rejects(change.add('zk4', false), /has not caught up yet/);
  assert.equal(ensemble.current.members.get(4)?.type, 'observer');
  assert.equal(isVoter(keptConfig(folder, 4), 4), false);
  assert.equal(keptConfig(folder, 1).members.has(4), false);
  assert.equal(ensemble.serversOf('orders'), 'zk1:2281,zk2:2281,zk3:2281');
  ensemble.down.clear();
  await change.add('zk4', false);
  await ensemble.assertMembers([1, 2, 3, 4]);
  assert.deepEqual(fs.readdirSync(folder.member(4, 'data')), ['myid']);
  const text = fs.readFileSync(folder.member(4, 'zoo.cfg'), 'utf8');
  assert.match(text, /^tickTime=500$.*^admin.clusterName=Z\\u00fcrich$/ms);
  assert.doesNotMatch(text, /tickTime=2000|leaderPriority/);
  assert.equal(fs.readFileSync(folder.member(4, 'a.key'), 'utf8'), 'secret');
});

test('each change continues after an interruption at any step, and can be repeated', async (t) => {
  const { folder: original } = await created(t);
  const changes: [(change: MemberChange) => Promise<void>, number[], number[]][] = [
    [(change) => change.add('zk4', false), [1, 2, 3, 4], []],
    [(change) => change.add('zk4', true), [1, 2, 3], [4]],
    [(change) => change.replace(1, 'zk4'), [2, 3, 4], []],
    [(change) => change.remove(2), [1, 3], []],
  ];
  for (const [run, voters, observers] of changes) {
    for (let failing = 0, isInterrupted = true; isInterrupted; failing++) {
      const path = newPath(t);
      fs.cpSync(original.path, path, { recursive: true });
      const ensemble = new Ensemble(new InitFolder(path));
      let steps = 0;
      ensemble.onStep = () => assert.notEqual(steps++, failing, 'interrupted');
      await run(ensemble.change).catch((error: Error) =>
        assert.match(error.message, /interrupted/),
      );
      isInterrupted = steps > failing;
      ensemble.onStep = () => {};
      await run(ensemble.change);
      await ensemble.assertMembers(voters, observers);
    }
  }
});

test('an incomplete directory is completed, and a lost reply changes nothing twice', async (t) => {
  const ensemble = await created(t);
  ensemble.down.add(4);
  await assert.rejects(ensemble.change.add('zk4', false));
  for (const name of ['member.pem', 'client.properties'])
    fs.rmSync(ensemble.folder.member(4, name));
  ensemble.down.clear();
  ensemble.onStep = () => {
    if (isVoter(ensemble.current, 4)) throw new ConnectionLossError();
  };
  await ensemble.change.add('zk4', false);
  await ensemble.assertMembers([1, 2, 3, 4]);
  assert.equal(ensemble.current.version, 3);
  assert.ok(fs.existsSync(ensemble.folder.member(4, 'member.pem')));
});

test('unknown ids and names, and a second member at one address, are refused', async (t) => {
  const ensemble = await created(t);
  const { change, folder } = ensemble;
  const refusals: [() => Promise<void>, RegExp][] = [
    [() => change.remove(44), /the id is 44, expected one of 1 \(zk1\), 2 \(zk2\), 3 \(zk3\)$/],
    [() => change.remove('zk44'), /the host is zk44, expected one of/],
    [() => change.replace(44, 'zk4'), /the id is 44/],
    [() => change.add('zk4.exmaple', false), /does not resolve/],
    [() => change.replace(1, 'zk4.exmaple'), /does not resolve/],
    [() => change.add('zk4,zk5', false), /one at a time/],
    [() => change.add('zk 4', false), /the host is "zk 4"/],
    ...['zk2', 'ZK2:2281:2888:3888', 'alias2', 'alias2:1:2:3888:4'].map(
      (host): [() => Promise<void>, RegExp] => [
        () => change.add(host, false),
        /member 2 \(zk2\) has its address 192.0.2.2/,
      ],
    ),
    [() => change.replace(1, 'zk2'), /member 2 \(zk2\) has its address/],
  ];
  for (const [run, message] of refusals) await assertRefused(ensemble, run, message);
  fs.rmSync(folder.authority(), { recursive: true });
  await assertRefused(ensemble, () => change.add('zk4', false), /Copy the directory back/);
});

test('only voters that serve count for the new quorum', async (t) => {
  const ensemble = await created(t);
  const { change } = ensemble;
  ensemble.down.add(3);
  const remedy = /only \d of them would be serving. First start, replace or remove member 3$/;
  await assertRefused(ensemble, () => change.remove(1), remedy);
  await assertRefused(ensemble, () => change.add('zk4', false), remedy);
  await assertRefused(ensemble, () => change.replace(1, 'zk4'), remedy);
  await change.replace(3, 'zk4');
  await ensemble.assertMembers([1, 2, 4]);
  assert.throws(() => keptConfig(ensemble.folder, 3), /Cannot find this server/);
  await change.remove(1);
  await assertRefused(ensemble, () => change.replace(2, 'zk5'), /Add the new member first/);
  await assertRefused(ensemble, () => change.remove(2), /a single voter would be left/);
  await change.remove(2, true);
  await assertRefused(ensemble, () => change.remove(4), /the only voter/);
});

test('a voter that fails while the new member catches up prevents the promotion', async (t) => {
  const ensemble = await created(t);
  const print = () => void ensemble.down.add(2);
  const change = ensemble.changeWith(new Change(false, print));
  await assert.rejects(change.add('zk4', false), /the new quorum would be 3 of 4/);
  await ensemble.change.remove(4);
  await ensemble.assertMembers([1, 2, 3]);
});

test('a replacement is not taken for finished when the old member was removed', async (t) => {
  const ensemble = await created(t);
  const { change } = ensemble;
  ensemble.down.add(4);
  await assert.rejects(change.replace(3, 'zk4'), /has not caught up yet/);
  await change.remove(3);
  ensemble.down.clear();
  await assertRefused(ensemble, () => change.replace(3, 'zk4'), /Use `meerkat member add`/);
  await change.add('zk4', false);
  await ensemble.assertMembers([1, 2, 4]);
});

test('a member is named by its host, and a repeated removal takes no other one', async (t) => {
  const ensemble = await created(t);
  const { change, printed } = ensemble;
  ensemble.down.add(4);
  await assert.rejects(change.add('zk4', false), /has not caught up yet/);
  await change.remove('zk4');
  await change.add('zk4', false);
  await change.remove(4);
  assert.equal(printed.at(-1), 'Member 4 (zk4) was already removed.');
  await ensemble.assertMembers([1, 2, 3, 5]);
  await change.remove('ZK4');
  assert.match(printed.join('\n'), /^Member 5 \(zk4\) is removed/m);
  await ensemble.assertMembers([1, 2, 3]);
});

test('a replacement at the same address waits for the member, and keeps the list', async (t) => {
  const ensemble = await created(t);
  await ensemble.change.replace(1);
  assert.match(ensemble.printed.join('\n'), /^Member 1 serves. To replace/);
  ensemble.down.add(1);
  fs.rmSync(ensemble.folder.member(1), { recursive: true });
  await assert.rejects(ensemble.change.replace(1, 'zk1'), /has not caught up yet/);
  assert.deepEqual(fs.readdirSync(ensemble.folder.member(1, 'data')), ['myid']);
  assert.equal(ensemble.current.version, 1);
  await ensemble.assertMembers([1, 2, 3]);
});

test('a host with the name of a directory gets that one, unless its id may have been used', async (t) => {
  const ensemble = await created(t);
  await ensemble.change.replace(1, 'zk5');
  await ensemble.assertMembers([2, 3, 5], []);
  assert.ok(ensemble.folder.hasMember(5) && !ensemble.folder.hasMember(4));
  await ensemble.change.add('zk1', true);
  await ensemble.assertMembers([2, 3, 5], [6]);
});

test('applications get only the observers, and an observer is replaced by one', async (t) => {
  const ensemble = await created(t);
  for (const host of ['zk4', 'zk5']) await ensemble.change.add(host, true);
  await ensemble.change.replace(4, 'zk6');
  await ensemble.assertMembers([1, 2, 3], [5, 6]);
  assert.equal(ensemble.serversOf('orders'), 'zk5:2281,zk6:2281');
  await ensemble.change.remove(5);
  await assertRefused(ensemble, () => ensemble.change.remove(6), /the last observer that serves/);
  assert.match(manifestText(ensemble.folder), /"format": 2/);
  await ensemble.change.remove(6, true);
  assert.match(manifestText(ensemble.folder), /"format": 1/);
  assert.equal(ensemble.serversOf('orders'), 'zk1:2281,zk2:2281,zk3:2281');
});

test('changes that only the folder has are completed, and an outdated folder is refused', async (t) => {
  const ensemble = await created(t);
  const { folder, change } = ensemble;
  await addMembers(folder, 'zk4,zk5', 30);
  for (const host of ['zk5', 'zk4']) await change.add(host, false);
  await removeMember(folder, 1);
  const outdated = /has member 1 at zk1:2888:3888, and ensemble.json has none/;
  await assertRefused(ensemble, () => change.remove(2), outdated);
  await change.remove(1);
  await ensemble.assertMembers([2, 3, 4, 5]);
});

test('an id that a command with another copy of the folder has taken is not promoted', async (t) => {
  const ensemble = await created(t);
  const print = (line: string) => {
    if (line.startsWith('Waiting'))
      void ensemble.reconfig({ joining: '4=zk5:2888:3888:observer;2281', fromConfig: -1n });
  };
  const change = ensemble.changeWith(new Change(false, print));
  await assert.rejects(change.add('zk4', false), /the ensemble has member 4 at zk5/);
  assert.equal(isVoter(ensemble.current, 4), false);
});

test('lines without client addresses get none at any step of a change', async (t) => {
  const ensemble = new Ensemble((await adoptedFolder(t)).folder);
  const { change, folder } = ensemble;
  ensemble.onStep = () => assert.deepEqual(ensemble.addresses.filter(Boolean), []);
  ensemble.down.add(4);
  await assert.rejects(change.add('zk4', false), /has not caught up yet/);
  await change.remove(4);
  await change.replace(1, 'zk5');
  await change.add('zk6', true);
  await addMembers(folder, 'zk7', 30);
  await change.add('zk7:2181:2888:3888', false);
  await ensemble.assertMembers([2, 3, 5, 7], [6]);
});

test('a new member gets a client address if reconfig has given one to all others', async (t) => {
  const adopted = new Ensemble((await adoptedFolder(t)).folder);
  for (const [ensemble, tls] of [
    [adopted, ''],
    [await created(t), ';2281'],
  ] as const) {
    await ensemble.setLines(...[1, 2, 3].map((id) => `${id}=zk${id}:2888:3888;zk${id}:2181${tls}`));
    ensemble.onStep = () => assert.ok(ensemble.addresses.every(Boolean));
    await ensemble.change.replace(1, 'zk4');
    assert.deepEqual(ensemble.addresses, ['zk2:2181', 'zk3:2181', 'zk4:2181']);
  }
});

test('if only some lines have client addresses, a change first adds those in use', async (t) => {
  const changes: ((change: MemberChange) => Promise<void>)[] = [
    (change) => change.add('zk4', false),
    (change) => change.add('zk5', true),
    (change) => change.remove(4),
  ];
  for (const run of changes) {
    const ensemble = new Ensemble((await adoptedFolder(t, 'clientPortAddress=zk1')).folder);
    await ensemble.change.add('zk4', false);
    await ensemble.setLines('4=zk4:2888:3888;zk4:2181');
    fs.appendFileSync(ensemble.folder.member(2, 'zoo.cfg'), 'clientPortAddress=0.0.0.0\n');
    await run(ensemble.change);
    assert.deepEqual(
      ensemble.addresses,
      [...ensemble.current.members.keys()].map((id) => `zk${id}:2181`),
    );
  }
});

test('no member gets a plain port, or leaves loopback, because one line has an address', async (t) => {
  const local = new Ensemble((await adoptedFolder(t, 'clientPortAddress=127.0.0.1')).folder);
  for (const ensemble of [local, await created(t)]) {
    await ensemble.setLines('3=zk3:2888:3888;2181;2281');
    await ensemble.change.add('zk4', false);
    assert.deepEqual(ensemble.addresses, [null, null, '0.0.0.0:2181', null]);
  }
});

test('a new member opens nothing that its model has closed', async (t) => {
  const ensemble = await created(t);
  const { folder, change } = ensemble;
  const file = folder.member(1, 'zoo.cfg');
  const usual = fs.readFileSync(file, 'utf8');
  const add = async (id: number, text: string) => {
    fs.writeFileSync(file, text);
    await change.add(`zk${id}`, true);
    const { admin, listener, words } = readConfigurationFile(folder.member(id, 'zoo.cfg')).config;
    return [admin.enabled, admin.host, listener.secure?.host, words.whitelist.includes('cons')];
  };
  assert.deepEqual(await add(4, usual), [true, null, null, true]);
  assert.deepEqual(await add(5, usual.replace(/^(admin.enableServer|4lw).*/gm, '')), [
    null,
    null,
    null,
    false,
  ]);
  const closed = 'admin.enableServer=false\nadmin.serverAddress=127.0.0.1';
  await ensemble.setLines('1=zk1:2888:3888;;192.0.2.1:2281');
  assert.deepEqual(await add(6, usual + closed), [false, '127.0.0.1', 'zk6', true]);
  fs.writeFileSync(file, `${usual}skipACL=yes`);
  await assertRefused(ensemble, () => change.add('zk7', true), /every client can add and remove/);
});

test('a new member of an adopted ensemble gets no plain port that reconfig has closed', async (t) => {
  const ensemble = new Ensemble((await adoptedFolder(t)).folder);
  const { folder, change } = ensemble;
  const { members } = await folder.readManifest();
  await folder.updateManifest({
    members: members.map((member) => ({ ...member, adopted: 'tls', clientPort: 2281 })),
  });
  const hasPlainKey = (id: number) =>
    /^clientPort=/m.test(fs.readFileSync(folder.member(id, 'zoo.cfg'), 'utf8'));
  await change.add('zk4', false);
  await ensemble.setLines(...[1, 2, 3, 4].map((id) => `${id}=zk${id}:2888:3888;;2281`));
  await change.add('zk5', false);
  assert.deepEqual([4, 5].map(hasPlainKey), [true, false]);
});

test('a dry run makes the checks of a change, and writes nothing', async (t) => {
  const ensemble = await created(t);
  const files = () => fs.readdirSync(ensemble.folder.path);
  const before = files();
  const tries = async (action: (members: MemberChange) => Promise<void>): Promise<boolean> => {
    const change = new Change(true, () => {});
    await action(ensemble.changeWith(change));
    return change.hasChange;
  };
  assert.equal(await tries((members) => members.add('zk4', false)), true);
  assert.equal(await tries((members) => members.replace(1, 'zk4')), true);
  assert.equal(await tries((members) => members.remove(3)), true);
  assert.equal(await tries((members) => members.replace(1)), false);
  ensemble.down.add(2);
  await assert.rejects(
    tries((members) => members.remove(3)),
    /First start/,
  );
  await assert.rejects(
    tries((members) => members.add('alias1', true)),
    /has its address/,
  );
  assert.deepEqual(files(), before);
  await ensemble.assertMembers([1, 2, 3]);
});

test('a repeated addition or removal reports no change', async (t) => {
  const ensemble = await created(t);
  for (const action of [
    (members: MemberChange) => members.add('zk4', false),
    (members: MemberChange) => members.remove(4),
  ]) {
    for (const expected of [true, false]) {
      const change = new Change(false, () => {});
      await action(ensemble.changeWith(change));
      assert.equal(change.hasChange, expected);
    }
  }
});

test('the dry run of a removal names the remaining voters and their quorum', async (t) => {
  const ensemble = await created(t);
  const preview = async (id: number): Promise<string> => {
    const lines: string[] = [];
    await ensemble.changeWith(new Change(true, (line) => void lines.push(line))).remove(id);
    return lines.join('\n');
  };
  assert.equal(
    await preview(1),
    'Would remove member 1 (zk1). That leaves 2 voters: 2 (zk2), 3 (zk3). A quorum needs 2, so none may fail, unless they have an oracle.',
  );
  await ensemble.change.add('zk4', false);
  assert.match(await preview(4), /3 voters: .* needs 2, so 1 may fail/);
});

test('the advice after a change names only files that the folder has, and the set-up', async (t) => {
  for (const ensemble of [await created(t), new Ensemble((await adoptedFolder(t)).folder)]) {
    await ensemble.change.add('zk4', false);
    const advice = ensemble.printed.find((line) => line.includes('new addresses')) ?? '';
    const hasInstructions = fs.existsSync(ensemble.folder.user('admin', 'connect.txt'));
    assert.equal(advice.includes('connect.txt'), hasInstructions);
    assert.match(advice, /keeps the old ones until .* meerkat set-up again/);
  }
});
