import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { Mutex } from '@meerkat/client/recipes';
import type { Command } from 'commander';
import { helpOf, programOf, visibleCommands } from '../../process/promises/surface/commands.ts';
import { runProgram } from '../../support/child-processes.ts';
import { examplesIn } from '../../support/help-examples.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { until } from '../../support/until.ts';

/*
 * Runs every example of every `--help` in a shell, against one ensemble. Only the sample values in
 * `samples` are replaced, and only `needs` adds something.
 */

const ensemble = new InitEnsemble();
const home = dirname(ensemble.folder);
const [store, bin] = [temporaryDirectory('store'), temporaryDirectory('bin')];
const env = {
  PATH: `${bin}:${process.env.PATH}`,
  MEERKAT_CLIENT_CONFIGURATION: join(ensemble.user('admin'), 'client.properties'),
  XDG_STATE_HOME: temporaryDirectory('state'),
  // As in a container, these make member 1 the member on this machine.
  ZOO_CONF_DIR: ensemble.machine(1),
  ZOO_DATA_DIR: join(ensemble.machine(1), 'data'),
};
const samples: [RegExp, string][] = [];
const added: RunningProgram[] = [];

/** The circumstances in which the examples of a command work. */
interface Need {
  /** Those of a phase run after all of the earlier ones. Default: `reading`. */
  readonly phase?: (typeof phases)[number];
  /** Whether it runs in an empty directory, and not beside the ensemble folder. */
  readonly isApart?: true;
  /** Whether it has the `client.properties` of member 1, and so that member's files. */
  readonly isOnMember?: true;
  /** Keeps it short, and on free ports. */
  readonly options?: string;
  /** For a command that does not end: the output after which it is stopped. */
  readonly until?: RegExp;
  /** The refusal of a machine without systemd. `service-commands.test.ts` goes further. */
  readonly refusal?: RegExp;
}

const phases = ['reading', 'changing', 'members', 'stopped'] as const;
const changing: Need = { phase: 'changing' };
const needs: Readonly<Record<string, Need>> = {
  'accept-loss': { phase: 'stopped' },
  adopt: changing,
  'backup enable': changing,
  'backup join': changing,
  'backup now': changing,
  'backup prune': changing,
  'backup run': { ...changing, until: /^\d{4}-\d\d-\d\d/m },
  bench: { ...changing, options: '--duration 0.1 --warm-up 0 --connections 2' },
  'certificates renew': changing,
  ensemble: { isApart: true, options: '--port 0', until: /is ready at/ },
  folder: changing,
  'folder update': changing,
  init: { isApart: true },
  'member add': { phase: 'members' },
  'member can-stop': changing,
  'member discard-data': { phase: 'stopped' },
  'member remove': { phase: 'members' },
  'member replace': changing,
  'member step-down': { phase: 'members' },
  'member take-permit': changing,
  playground: { options: '--no-open', until: /http:/ },
  restart: { refusal: /has no service meerkat/ },
  restore: { phase: 'stopped' },
  rules: changing,
  server: { isApart: true, options: '-D admin.enableServer=false', until: /Meerkat listens on/ },
  'sessions close': changing,
  'set-up': { refusal: /needs (root|systemd)/ },
  'test-server': { options: '--port 0', until: /connectString/ },
  undo: changing,
  'undo subtree': { ...changing, isOnMember: true },
  'user add': changing,
  'user remove': changing,
};

before(async () => {
  const scripts = {
    meerkat: `exec "${process.execPath}" "${meerkatPath}" "$@"`,
    systemctl: 'exit 1',
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  await ensemble.start();
  const { deletion, session } = await writeSampleData();
  const files = join(ensemble.machine(1), 'data/version-2');
  // An example writes a shortened log beside its file, which a member would take for its own.
  const copies = temporaryDirectory('files');
  const newest = (kind: string): string => {
    const name = readdirSync(files).findLast((each) => each.startsWith(kind)) ?? kind;
    cpSync(join(files, name), join(copies, name));
    return join(copies, name);
  };
  for (const id of memberIds)
    samples.push([new RegExp(`zk${id}\\.example:2181`, 'g'), ensemble.address(id)]);
  samples.push([/(?<=member (?:remove|replace) )zk(\d)\.example/, '$1']);
  for (const id of [4, 5, 6]) {
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
    samples.push([new RegExp(`zk${id}\\.example`), ['127.0.0.1', ...ports].join(':')]);
  }
  samples.push(
    [/(?<=server )2181/, '0'],
    [/data\/version-2\/log\.\w+/, newest('log.')],
    [/data\/version-2\/snapshot\.\w+/, newest('snapshot.')],
    [/s3:\/\/backups\/zk/, store],
    [/\/mnt\/backups/, join(home, 'backups')],
    [/0x5000a1f14/, deletion],
    [/0x1000a2f/, session],
    [/(?<=--at )-\d+[mhd]/, 'latest'],
  );
  await runMeerkatOk(['backup', 'now', join(ensemble.machine(1), 'zoo.cfg'), '--store', store]);
});

after(() => Promise.all([ensemble, ...added].map((each) => each.close())));

async function writeSampleData(): Promise<{ deletion: string; session: string }> {
  const [zk, waiter] = [await ensemble.connect('admin', 1), await ensemble.connect('admin', 1)];
  for (const path of ['/app', '/app/config', '/billing', '/billing/a']) await zk.create(path);
  for (const value of ['{"a":1}', '{"a":2}']) await zk.setData('/app/config', value);
  await new Mutex(zk, '/app/locks/report').acquire();
  new Mutex(waiter, '/app/locks/report').acquire().catch(() => {});
  await until('it waits', async () => (await zk.getChildren('/app/locks/report')).length === 2);
  await runMeerkatOk(['shell', 'deleteall', '/billing'], { env });
  await zk.sync('/');
  // The files of this member are copied next, and it may have applied a write before logging it.
  const log = ['log', join(ensemble.machine(1), 'zoo.cfg'), '--path', '/billing', '--op', 'delete'];
  await until('it is logged', async () => /\/billing(?!\/)/.test((await runMeerkatOk(log)).stdout));
  const hex = (value: bigint | number = 0): string => `0x${value.toString(16)}`;
  return { deletion: hex((await zk.exists('/'))?.pzxid), session: hex(waiter.sessionId) };
}

/** Returns the examples by the name of their command, in the order of the help. */
async function allExamples(): Promise<Map<string, string[]>> {
  const examples = new Map<string, string[]>();
  const shellHelp = (await runMeerkatOk(['shell', '--help'])).stdout;
  const visit = (command: Command, name: string): void => {
    examples.set(name, examplesIn(name === 'shell' ? shellHelp : helpOf(command)));
    for (const each of visibleCommands(command)) visit(each, `${name} ${each.name()}`.trim());
  };
  visit(await programOf(repositoryRoot), '');
  return examples;
}

async function run(example: string, need: Need): Promise<void> {
  const replaced = samples.reduce((text, [sample, value]) => text.replace(sample, value), example);
  const line = `${replaced} ${need.options ?? ''}`;
  const cwd = need.isApart ? temporaryDirectory('example') : home;
  if (need.isApart) {
    mkdirSync(join(cwd, 'data'));
    writeFileSync(join(cwd, 'zoo.cfg'), 'dataDir=data\nclientPort=0\n');
  }
  const isAddition = /^meerkat member add (?!.*--(dry-run|help))/.test(line);
  if (need.until === undefined && !isAddition) {
    const own = { MEERKAT_CLIENT_CONFIGURATION: join(ensemble.machine(1), 'client.properties') };
    const options = { cwd, env: { ...env, ...(need.isOnMember && own) } };
    const { code, stdout, stderr } = await runProgram('sh', ['-c', line], options);
    // These two may warn of this machine's disk.
    const isWarning = code === 1 && /^meerkat (doctor|status)/.test(line) && stderr === '';
    if (need.refusal !== undefined) assert.match(stderr, need.refusal);
    else assert.ok(code === 0 || isWarning, `${line}: exit code ${code}\n${stdout}${stderr}`);
    return;
  }
  const program = new RunningProgram(['-c', `exec ${line}`], cwd, ['sh'], env);
  added.push(program);
  await program.printed(need.until ?? /Waiting until member 4/);
  if (isAddition) {
    cpSync(join(ensemble.folder, 'zk4'), ensemble.machine(4), { recursive: true });
    added.push(new RunningProgram(['server', 'zoo.cfg'], ensemble.machine(4)));
  } else program.signal('SIGTERM');
  await program.exitCode;
  assert.ok(program.ending === 0 || program.ending === 'SIGTERM', program.output);
}

async function runAll(t: TestContext, examples: [string, string[]][]): Promise<void> {
  for (const [name, lines] of examples) {
    for (const line of lines) await t.test(line, () => run(line, needs[name] ?? {}));
  }
}

test('every example of every --help works', { concurrency: 2, timeout: 600_000 }, async (t) => {
  const examples = await allExamples();
  const lacking = [...examples].filter(([, lines]) => lines.length === 0).map(([name]) => name);
  assert.deepEqual(lacking, [], 'these commands have no examples');
  assert.deepEqual(
    Object.keys(needs).filter((name) => !examples.has(name)),
    [],
  );
  // The help of a noun repeats examples of its verbs.
  const seen = new Set<string>();
  const distinct = [...examples]
    .reverse()
    .map(([name, lines]): [string, string[]] => [
      name,
      lines.filter((line) => !seen.has(line) && seen.add(line)),
    ])
    .reverse();
  for (const phase of phases) {
    const chosen = distinct.filter(([name]) => (needs[name]?.phase ?? 'reading') === phase);
    if (phase === 'stopped') {
      await ensemble.close();
      // Three archivers would have slowed all the examples before.
      appendFileSync(join(ensemble.machine(1), 'zoo.cfg'), `backup.store=${store}\n`);
    }
    const lanes = phase === 'reading' ? [0, 1] : [0];
    await Promise.all(
      lanes.map((lane) =>
        runAll(
          t,
          chosen.filter((_, index) => index % lanes.length === lane),
        ),
      ),
    );
  }
});
