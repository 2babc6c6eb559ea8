/**
 * Runs commands with two sources that name different ensembles. The first source names A. A command
 * has to act on A, or to refuse, and B must never notice it.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { startAdminEnsemble } from './admin/admin-servers.ts';
import { withoutDefaultPorts } from './admin/service-machine.ts';
import { asSuperuser, superuserKey } from './admin/superuser.ts';
import { fourLetterWord } from './four-letter-words.ts';
import { runMeerkat, runMeerkatOk } from './meerkat.ts';
import { temporaryDirectory } from './paths.ts';
import { freePort, listenOnLoopback } from './ports.ts';
import { RecordingProxy } from './recording-proxy.ts';

/** A command line, and whether it reads, changes the ensemble, or also needs its folder. */
export type Line = readonly [line: string, use: 'read' | 'change' | 'folder'];

interface Side {
  readonly server: string;
  readonly url: string;
  readonly ports: string[];
  readonly folder: string;
  readonly file: string;
  readonly configPath: string;
  /** Its zxid, which each session raises, and the files of its folder that commands change. */
  state(): Promise<string>;
}

interface Run {
  readonly args: string[];
  readonly env: Record<string, string>;
  readonly cwd: string;
}

/** In the order of the manual's table. The working directory follows, which is no source. */
const sources: Record<string, (run: Run, side: Side) => void> = {
  '--server': ({ args }, { server, url }) => args.push('--server', server, '--url', url),
  '--client-configuration': ({ args }, { file }) => args.push('--client-configuration', file),
  '--folder': ({ args }, { folder }) => args.push('--folder', folder),
  MEERKAT_SERVER: ({ env }, { server, url }) =>
    Object.assign(env, { MEERKAT_SERVER: server, MEERKAT_ADMIN_URL: url }),
  MEERKAT_CLIENT_CONFIGURATION: ({ env }, { file }) =>
    Object.assign(env, { MEERKAT_CLIENT_CONFIGURATION: file }),
  'default file': ({ cwd }, side) => writeAddresses(join(cwd, '.config/meerkat'), side),
  member: ({ env }, { configPath }) =>
    Object.assign(env, { ZOO_CONF_DIR: dirname(configPath), ZOO_DATA_DIR: '/none' }),
  './cluster': ({ cwd }, { folder }) => symlinkSync(folder, join(cwd, 'cluster')),
  './client.properties': ({ cwd }, side) => writeAddresses(cwd, side),
};

function writeAddresses(directory: string, { server, url }: Side): void {
  mkdirSync(directory, { recursive: true });
  const text = `meerkat.server=${server}\nmeerkat.adminUrl=${url}\n`;
  writeFileSync(join(directory, 'client.properties'), text);
}

/** The rules of the manual. Returns the message of a refusal, or null if the command acts on A. */
function refusalOf(first: string, second: string, use: Line[1]): RegExp | null {
  if (use === 'folder' && second === '--folder') return /has none of its members/;
  if (use === 'folder' && first !== '--folder') return /no(ne| ensemble folder) is named/;
  const isNamed = /^(--|MEERKAT_)/.test(first);
  return !isNamed && second === './client.properties' ? /counts only if it is named/ : null;
}

/** Runs each command with each pair of sources. */
export async function testPairs(t: TestContext, lines: readonly Line[]): Promise<void> {
  const [a, b] = await Promise.all([startSide(t), startSide(t)]);
  const names = Object.keys(sources);
  const pairs = names
    .filter((first) => !first.startsWith('./'))
    .flatMap((first, at) => names.slice(at + 1).map((second) => [first, second] as const));
  for (const [line, use] of lines) {
    await t.test(line, async () => {
      const before = await b.state();
      for (const [first, second] of pairs) {
        const { code, stdout, stderr } = await run(line, (each) => {
          sources[first]?.(each, a);
          sources[second]?.(each, b);
        });
        const text = `${first} and ${second}: ${code} ${stderr}`;
        const refusal = refusalOf(first, second, use);
        if (refusal !== null) {
          // The doctor prints its failure as a finding.
          assert.ok(code !== 0 && refusal.test(stderr + stdout), text);
          assert.doesNotMatch(stderr, /--folder (cluster|\/)/, 'no command leads to B');
        } else {
          assert.doesNotMatch(stderr, /is meant|Cannot reach|ConnectionLoss|error:/, text);
          const isQuiet = use === 'read' || (line.startsWith('shell') && first === '--server');
          if (!isQuiet)
            assert.match(stderr, new RegExp(`^Ensemble: \\S*:${a.ports[0]}\\b.*, from `), text);
          if (use === 'read') assert.ok(code === 0 || code === 1, text);
          if (line === 'status') assert.ok(stdout.includes(`:${a.ports[0]}`), stdout);
        }
        assert.equal(await b.state(), before, text);
      }
      if (!line.startsWith('bench')) await mixKinds(line, use, a, b);
      assert.equal(await b.state(), before);
    });
  }
}

/** Takes the client addresses from A, and only the admin server from B. */
async function mixKinds(line: string, use: Line[1], a: Side, b: Side): Promise<void> {
  const needsFolder = use === 'folder';
  if (use === 'read') return;
  const ways: ((run: Run) => void)[] = [
    ({ args }) => args.push(...(needsFolder ? ['--folder', a.folder] : ['--server', a.server])),
  ];
  if (line.startsWith('shell'))
    ways.push(({ env }) => Object.assign(env, { MEERKAT_SERVER: a.server }));
  for (const way of ways) {
    const { code, stderr } = await run(line, (each) => {
      way(each);
      each.args.push('--url', b.url);
    });
    assert.ok(code !== 0 && [a, b].every(({ ports }) => stderr.includes(ports[0] ?? '')), stderr);
  }
}

/** A file has the client addresses of A, but B has taken the admin port that it states. */
export async function testTakenAdminPort(t: TestContext): Promise<void> {
  const [a, b] = await Promise.all([startSide(t), startSide(t)]);
  const runWith = async (line: string, server: string, url: string) => {
    const { code, stdout, stderr } = await run(line, ({ args, cwd }) => {
      writeFileSync(join(cwd, 'a.properties'), `meerkat.server=${server}\nmeerkat.adminUrl=${url}`);
      args.push('--client-configuration', 'a.properties');
    });
    return { code, stdout, stderr, text: `${line}: ${code}\n${stdout}${stderr}` };
  };
  const stopped = `127.0.0.1:${await freePort()}`;

  await t.test('no command shows or changes B, whether A runs or not', async () => {
    const before = await b.state();
    for (const server of [a.server, stopped]) {
      for (const line of ['status', 'sessions', 'member step-down', 'rules block 10.0.0.9']) {
        const { code, stdout, stderr, text } = await runWith(line, server, b.url);
        assert.ok(code !== 0 && stdout === '' && /another ensemble/.test(stderr), text);
      }
      const { stdout, text } = await runWith('member list', server, b.url);
      assert.ok(!stdout.includes(`:${b.ports[0]}`), text);
    }
    assert.match((await runWith('doctor', stopped, b.url)).stdout, /^skipped +health.*another/m);
    assert.equal(await b.state(), before);
  });

  await t.test('if A gives no session, a read warns, and a change is refused', async () => {
    const mute = createServer((socket) => socket.destroy());
    t.after(() => mute.close());
    const server = `127.0.0.1:${await listenOnLoopback(mute)}`;
    const before = await b.state();
    for (const line of ['status', 'rules block 10.0.0.9']) {
      const { code, stderr, text } = await runWith(line, server, b.url);
      assert.ok(/another ensemble/.test(stderr) && (line === 'status' || code !== 0), text);
    }
    assert.equal(await b.state(), before);
  });

  await t.test('the file of a later source is not used for a silent admin server', async () => {
    const before = await b.state();
    for (const line of ['shell create /x', 'shell ls /', 'undo subtree / --at latest --apply']) {
      const { code, stderr } = await run(line, (each) => {
        sources['default file']?.(each, b);
        sources['./client.properties']?.(each, a);
        Object.assign(each.env, { MEERKAT_ADMIN_URL: stopped, MEERKAT_STORE: a.configPath });
      });
      assert.ok(code !== 0 && stderr.includes(`admin server at http://${stopped}`), stderr);
    }
    assert.equal(await b.state(), before);
  });

  await t.test('a further admin server of A answers instead', async () => {
    const { stdout, text } = await runWith('status', a.server, `${b.url},${a.url}`);
    assert.ok(stdout.includes(`:${a.ports[0]}`) && !stdout.includes(`:${b.ports[0]}`), text);
  });

  await t.test('a forwarded or distant client port of A is no other ensemble', async () => {
    const proxy = await RecordingProxy.start(Number(a.ports[0]));
    t.after(() => proxy.close());
    // No interface has the second address, so it stands for another machine.
    for (const server of [`127.0.0.1:${proxy.port}`, stopped.replace('.1:', '.2:')]) {
      const { stdout, stderr, text } = await runWith('status', server, a.url);
      assert.ok(stdout.includes(`:${a.ports[0]}`) && stderr === '', text);
    }
  });
}

function run(line: string, prepare: (run: Run) => void) {
  const cwd = temporaryDirectory('pair');
  const env = {
    ...withoutDefaultPorts,
    HOME: cwd,
    XDG_CONFIG_HOME: '',
    MEERKAT_AUTH: asSuperuser.authorization,
  };
  const args: string[] = [];
  prepare({ args, env, cwd });
  // `bench` has no admin server, and the shell takes its options first.
  if (line.startsWith('bench') && args.includes('--url')) args.splice(args.indexOf('--url'), 2);
  const [command = '', ...words] = line.split(' ');
  const all = command === 'shell' ? [command, ...args, ...words] : [command, ...words, ...args];
  return runMeerkat(all, { cwd, env });
}

async function startSide(t: TestContext): Promise<Side> {
  const config = { ...superuserKey, reconfigEnabled: 'true', tickTime: 2000 };
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    voters: ['meerkat', 'meerkat'],
    config,
  });
  const member = ensemble.member(1);
  const folder = join(temporaryDirectory('side'), 'own');
  const env = { MEERKAT_AUTH: asSuperuser.authorization };
  await runMeerkatOk(['adopt', member.configPath, '--folder', folder], { env });
  const file = join(folder, 'clients/admin/client.properties');
  const ports = ensemble.members.map(({ port }) => `${port}`);
  const zxid = async () => /^Zxid: .*/m.exec(await fourLetterWord(member.port, 'srvr'))?.[0];
  return {
    server: member.connectString,
    url: urlOf(1),
    ports,
    folder,
    file,
    configPath: member.configPath,
    state: async () =>
      [
        await zxid(),
        ...['ensemble.json', 'zk1/zoo.cfg'].map((name) => readFileSync(join(folder, name), 'utf8')),
      ].join(),
  };
}
