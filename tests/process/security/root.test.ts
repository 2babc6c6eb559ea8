import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { asRoot, nobody } from '../../support/as-root.ts';
import { type ProgramResult, runProgram, runProgramOk } from '../../support/child-processes.ts';
import { isServing } from '../../support/four-letter-words.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { until } from '../../support/until.ts';

/* The user of the service changes the files of its member, and root then runs a command. */

const denied = /EACCES|permission denied/i;

/** A member of the user `nobody`, with a stand-in for systemctl, and a home that only root has. */
class Machine {
  readonly #top = temporaryDirectory('root');
  readonly zooCfg = this.ofService('zoo.cfg');
  readonly #variables: Record<string, string>;
  port = 0;

  static async create(...lines: string[]): Promise<Machine> {
    const machine = new Machine();
    machine.port = await freePort();
    const settings = [`dataDir=${machine.ofService('data')}`, `clientPort=${machine.port}`];
    machine.write('zoo.cfg', [...settings, 'admin.enableServer=false', ...lines].join('\n'));
    machine.writeClientFile();
    return machine;
  }

  private constructor() {
    fs.chmodSync(this.#top, 0o755);
    fs.mkdirSync(this.ofRoot(), 0o700);
    fs.mkdirSync(this.ofService(), 0o750);
    fs.chownSync(this.ofService(), nobody, nobody);
    const unit = `FragmentPath=/meerkat.service\nUser=${nobody}\nExecStart=meerkat server ${this.zooCfg}`;
    fs.writeFileSync(join(this.#top, 'systemctl'), `#!/bin/sh\necho '${unit}'\n`, { mode: 0o755 });
    this.#variables = {
      PATH: `${this.#top}:${process.env.PATH}`,
      HOME: this.ofRoot(),
      SUDO_UID: '',
      MEERKAT_CLIENT_CONFIGURATION: this.ofService('client.properties'),
    };
  }

  ofRoot(name = ''): string {
    return join(this.#top, 'root', name);
  }

  ofService(name = ''): string {
    return join(this.#top, 'member', name);
  }

  /** Writes a file of the service. */
  write(name: string, text: string): void {
    fs.rmSync(this.ofService(name), { force: true });
    fs.writeFileSync(this.ofService(name), `${text}\n`, { mode: 0o600 });
    fs.chownSync(this.ofService(name), nobody, nobody);
  }

  writeClientFile(...lines: string[]): void {
    this.write('client.properties', [`meerkat.server=127.0.0.1:${this.port}`, ...lines].join('\n'));
  }

  /** Replaces a file of the service by its link. */
  link(name: string, target: string): void {
    fs.rmSync(this.ofService(name), { recursive: true, force: true });
    fs.symlinkSync(target, this.ofService(name));
    fs.lchownSync(this.ofService(name), nobody, nobody);
  }

  /** Runs a command as root, in its home. */
  run(line: string, variables: Record<string, string> = {}): Promise<ProgramResult> {
    const options = { cwd: this.ofRoot(), env: { ...this.#variables, ...variables } };
    return runProgram(process.execPath, [meerkatPath, ...line.split(' ')], options);
  }

  async output(line: string, variables?: Record<string, string>): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, variables);
    assert.equal(code, 0, `${line}\n${stdout}${stderr}`);
    return stdout;
  }

  async assertDenied(line: string): Promise<void> {
    const { code, stdout, stderr } = await this.run(line);
    assert.match(stdout + stderr, denied, line);
    assert.notEqual(code, 0, line);
  }

  /** Starts the server as root. */
  async start(t: TestContext, variables: Record<string, string> = {}): Promise<RunningProgram> {
    const all = { ...this.#variables, ...variables };
    const server = new RunningProgram(['server', this.zooCfg], '/', undefined, all);
    t.after(() => server.close());
    await until('it serves', () => isServing(this.port), { detail: () => server.output });
    return server;
  }

  async filesOfRootInMember(): Promise<string> {
    return (await runProgramOk('find', [this.ofService(), '-user', 'root'])).stdout;
  }
}

function rootTest(name: string, run: (t: TestContext) => Promise<void>): void {
  void test(name, asRoot, run);
}

const jaas = (name: string): string =>
  `Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="${name}" password="b"; };`;

rootTest(
  "root opens no file for the member's client.properties that the service cannot",
  async () => {
    const machine = await Machine.create();
    const secret = machine.ofRoot('secret');
    fs.writeFileSync(secret, 'digest root:secret');
    const tls = (key: string) => ['zookeeper.client.secure=true', `zookeeper.ssl.${key}`];
    machine.link('link', secret);
    for (const lines of [
      [`meerkat.authFile=${secret}`],
      ['meerkat.authFile=link'],
      [`java.security.auth.login.config=${secret}`],
      tls(`keyStore.location=${secret}`),
      tls('trustStore.location=link'),
      [...tls('keyStore.location=zoo.cfg'), `zookeeper.ssl.keyStore.passwordPath=${secret}`],
    ]) {
      machine.writeClientFile(...lines);
      await machine.assertDenied('shell ls /');
    }
    machine.link('client.properties', secret);
    await machine.assertDenied('status');
  },
);

rootTest('Kerberos gets no settings, keys or tickets of root from the service', async () => {
  const machine = await Machine.create();
  const login = (options: string) =>
    machine.write(
      'jaas',
      `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`,
    );
  fs.writeFileSync(machine.ofRoot('keys'), '');
  machine.write('krb5.conf', '');
  machine.writeClientFile(
    'java.security.auth.login.config=jaas',
    'java.security.krb5.conf=krb5.conf',
  );
  login(`useKeyTab=true keyTab="${machine.ofRoot('keys')}" principal="host"`);
  const { stderr } = await machine.run('shell ls /');
  assert.match(stderr, denied);
  assert.match(stderr, /root uses \/etc\/krb5.conf.*KRB5_CONFIG/);
  const withCopy = await machine.run('shell ls /', { KRB5_CONFIG: '/dev/null' });
  assert.doesNotMatch(withCopy.stderr, /krb5.conf/);
  login(`useTicketCache=true ticketCache="${machine.ofRoot('keys')}"`);
  await machine.assertDenied('shell ls /');

  login('useTicketCache=true');
  machine.writeClientFile(
    'java.security.auth.login.config=jaas',
    'zookeeper.server.principal=host/a',
  );
  assert.match((await machine.run('shell ls /')).stderr, /Cannot use the tickets of root for host/);

  machine.write('jaas', jaas(`\${OF_ROOT}`));
  const expanded = await machine.run('shell ls /', { OF_ROOT: 'secret' });
  assert.match(expanded.stderr, /a property that is not set/);
});

rootTest('a server of root runs as the owner of its files, before it loads a module', async (t) => {
  const machine = await Machine.create('authProvider.1=./provider.mjs');
  machine.write(
    'provider.mjs',
    `try { process.seteuid(0); } catch {}
    console.log('loaded by', process.getuid(), process.geteuid(), process.getgroups().includes(0));
    export default { scheme: 'a', authenticate: () => null, matches: () => false, isValid: () => true };`,
  );
  const server = await machine.start(t);
  assert.match(server.output, /loaded by 65534 65534 false/);
  assert.equal(await machine.filesOfRootInMember(), '');
  await server.close();
  // The user of sudo is the operator.
  const ofOperator = await machine.start(t, { SUDO_UID: `${nobody}` });
  assert.match(ofOperator.output, /loaded by 0 0/);
});

rootTest('the owner of the data counts if zoo.cfg belongs to root', async (t) => {
  const machine = await Machine.create();
  await (await machine.start(t)).close();
  const file = machine.ofRoot('zoo.cfg');
  fs.copyFileSync(machine.zooCfg, file);
  fs.chownSync(file, 0, 0);
  assert.match((await machine.run(`server ${file}`)).stderr, /Cannot start as root.*cannot read/);
  await machine.output(`snapshot ${file}`);
  const open = join(dirname(machine.ofRoot()), 'zoo.cfg');
  fs.renameSync(file, open);
  fs.chmodSync(open, 0o644);
  const server = new RunningProgram(['server', open], '/');
  t.after(() => server.close());
  await until('it serves', () => isServing(machine.port), { detail: () => server.output });
  assert.match(fs.readFileSync(`/proc/${server.pid}/status`, 'utf8'), /^Uid:(\s+65534){4}$/m);
});

rootTest("root's commands work on a member, with files in root's home", async (t) => {
  const machine = await Machine.create();
  await machine.start(t);
  machine.write('auth', 'digest ann:secret');
  machine.writeClientFile('meerkat.authFile=auth');
  assert.match(await machine.output('shell whoami'), /ann/);
  await machine.output('shell create /a value');
  await machine.output('shell export /a exported');
  assert.equal(fs.statSync(machine.ofRoot('exported')).mode & 0o777, 0o600);
  await machine.output('shell import /b exported');
  assert.match(await machine.output('log'), /\/a/);
  assert.match(await machine.output(`history /a --source ${machine.zooCfg}`), /create/);
  assert.match((await machine.run(`doctor ${machine.zooCfg}`)).stdout, /^ok +data files/m);

  fs.writeFileSync(machine.ofRoot('key'), 'ab'.repeat(32), { mode: 0o600 });
  const store = '--store store --key-file key';
  await machine.output(`backup now ${machine.zooCfg} ${store}`);
  await machine.output(`backup get copy ${store}`);
  const written = ['store', 'copy/version-2'].map((name) => machine.ofRoot(name));
  const open = await runProgramOk('find', [
    ...written,
    '-perm',
    '/077',
    '-o',
    '!',
    '-user',
    'root',
  ]);
  assert.equal(open.stdout, '');
  // A pending call of fs/promises would run as root while the command reads the store.
  const watch = `const set = process.seteuid;
    process.seteuid = (id) => {
      const isBack = id === 0 && process.geteuid() !== 0;
      if (isBack && process.getActiveResourcesInfo().includes('FSReqPromise')) process.exit(9);
      set(id);
    };`;
  await machine.output(`backup get ${machine.ofService('copy')} ${store}`, {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(watch)}`,
  });
  await machine.output(`shell export /a ${machine.ofService('exported')}`);
  assert.equal(await machine.filesOfRootInMember(), '');
});

rootTest("root's commands follow no link in the files of a member", async (t) => {
  const machine = await Machine.create();
  const server = await machine.start(t);
  await machine.output('shell create /a');
  fs.writeFileSync(machine.ofRoot('members'), 'server.1=a:1:2');
  machine.link('members', machine.ofRoot('members'));
  await machine.assertDenied(`shell reconfig -file ${machine.ofService('members')}`);
  const [store, data] = [machine.ofService('store'), machine.ofService('data')];
  await machine.output(`backup now ${machine.zooCfg} --store ${store}`);
  await machine.output(`backup list --store ${store}`);
  assert.equal(await machine.filesOfRootInMember(), '');
  await server.close();

  const hide = (name: string): void => {
    fs.renameSync(machine.ofService(name), machine.ofRoot(name.replaceAll('/', '-')));
    machine.link(name, machine.ofRoot(name.replaceAll('/', '-')));
  };
  hide('store/repository.json');
  await machine.assertDenied(`backup list --store ${store}`);
  hide('data/version-2/log.1');
  for (const line of ['log', `log ${data}/version-2/log.1`, `history /a --source ${data}`])
    await machine.assertDenied(line);
  hide('data/version-2/snapshot.0');
  await machine.assertDenied(`snapshot ${data}`);

  machine.link('home', machine.ofRoot());
  await machine.assertDenied(
    `log --chop --zxid 1 ${machine.ofService('home/data-version-2-log.1')}`,
  );

  const members = [1, 2].map((id) => `server.${id}=127.0.0.${id}:1:2`);
  const settings = fs.readFileSync(machine.zooCfg, 'utf8');
  machine.write('zoo.cfg', [settings, 'initLimit=5', 'syncLimit=2', ...members].join('\n'));
  machine.write('data/myid', '1');
  machine.link('data/discard-data', machine.ofRoot('written'));
  await machine.assertDenied('member discard-data');
  assert.ok(!fs.existsSync(machine.ofRoot('written')));

  machine.write('members-ca.pem', '');
  machine.link('tools.pem', machine.ofRoot('data-version-2-log.1'));
  machine.link('clients-ca.pem', machine.zooCfg);
  await machine.assertDenied('adopt');
  hide('zoo.cfg');
  for (const line of ['restart --dry-run', 'accept-loss', 'restore --at latest', 'backup run'])
    await machine.assertDenied(line);
  await machine.assertDenied(`doctor ${machine.zooCfg}`);
});

rootTest('root keeps no ensemble folder where the service can change it', async () => {
  const machine = await Machine.create();
  const folder = machine.ofService('cluster');
  for (const line of [
    `init --members a,b,c -f ${folder}`,
    `adopt -f ${folder}`,
    `set-up ${folder}`,
  ])
    assert.match((await machine.run(line)).stderr, /Keep it in a directory of root/, line);
  await machine.output('init --members a,b,c -f cluster');
});

rootTest('a directory in which everybody can replace files is not that of root', async () => {
  const machine = await Machine.create();
  const open = join(dirname(machine.ofRoot()), 'open');
  fs.mkdirSync(open);
  fs.chmodSync(open, 0o777);
  const init = `init --members a,b,c -f ${open}/cluster`;
  assert.match((await machine.run(init)).stderr, /Keep it in a directory of root/);
  fs.chmodSync(open, 0o1777);
  await machine.output(init);
});

rootTest('the owner of the data counts if an option names it', async () => {
  const machine = await Machine.create();
  const file = machine.ofRoot('zoo.cfg');
  fs.writeFileSync(file, `clientPort=${machine.port}\nadmin.enableServer=false`);
  for (const key of ['dataDir', 'zookeeper.dataDir']) {
    const { stderr } = await machine.run(`server -D${key}=${machine.ofService()} ${file}`);
    assert.match(stderr, /so the server runs as that user/);
  }
});

rootTest('adopt copies no JAAS file that would give the service more', async () => {
  const members = ['initLimit=5', 'syncLimit=2', 'standaloneEnabled=false'];
  const machine = await Machine.create(...members, 'server.1=127.0.0.1:1:2');
  fs.mkdirSync(machine.ofService('data'), 0o755);
  machine.write('data/myid', '1');
  machine.writeClientFile('java.security.auth.login.config=jaas');
  fs.writeFileSync(machine.ofRoot('keys'), '');
  const adopt = `adopt ${machine.zooCfg} -f cluster --dry-run`;
  const other = (option: string) => `Other { a.Krb5LoginModule required ${option}; };`;
  for (const text of [
    jaas(`\${user.home}`),
    other(`keyTab="${machine.ofRoot('keys')}"`),
    other(`ticketCache="FILE:${machine.ofRoot('keys')}"`),
    other('keyTab="keys"'),
  ]) {
    machine.write('jaas', text);
    assert.match((await machine.run(adopt)).stderr, /can change .*jaas, which names/, text);
  }
  fs.copyFileSync(machine.ofService('jaas'), machine.ofRoot('jaas'));
  fs.copyFileSync(machine.ofService('client.properties'), machine.ofRoot('copy'));
  await machine.output(`${adopt} --client-configuration copy`);
  machine.write('jaas', jaas('ann') + other(`keyTab="${machine.zooCfg}"`));
  await machine.output(adopt);
});
