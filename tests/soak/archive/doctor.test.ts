import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { connect } from '@meerkat/client';
import { asZxid } from '@meerkat/protocol';
import { backup } from '../../support/archive/backup-commands.ts';
import { untilLogged } from '../../support/archive/edited-tree.ts';
import { assertSameAsJava, type ToolRun } from '../../support/archive/java-file-tools.ts';
import { runProgram, track } from '../../support/child-processes.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { SlowDisk } from '../../support/slow-disk.ts';
import { until } from '../../support/until.ts';

async function enableAdminServer(member: ServerProcess): Promise<string> {
  const port = await freePort();
  const keys = ['enableServer=true', 'serverAddress=127.0.0.1', `serverPort=${port}`];
  appendFileSync(member.configPath, keys.map((key) => `admin.${key}\n`).join(''));
  return `http://127.0.0.1:${port}`;
}

function doctor(args: readonly string[], nodeOptions: readonly string[] = []) {
  return runProgram(process.execPath, [...nodeOptions, meerkatPath, 'doctor', ...args]);
}

peerTest(
  'the doctor and the file tools work with a mixed ensemble and its backup',
  ['java', 'javac', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'java', 'meerkat'],
      config: { syncLimit: 60, initLimit: 60 },
    });
    const [first, third] = [ensemble.member(1), ensemble.member(3)];
    const file = first.configPath;
    const servers = ['--server', ensemble.connectString];
    const adminUrls = await Promise.all([first, third].map(enableAdminServer));
    await ensemble.start();
    // The first request loads the routes, which can take longer than the doctor waits.
    for (const url of adminUrls) {
      await until('the API answers', () =>
        fetch(`${url}/api/v1/sessions?ended=true`).then(
          ({ ok }) => ok,
          () => false,
        ),
      );
    }
    const client = await connect(first.connectString, { sessionTimeoutMs: 60_000 });
    t.after(() => client.close());
    await Promise.all(Array.from({ length: 130 }, (_, i) => client.create(`/n${i}`, `value ${i}`)));
    await client.close();
    await untilLogged(first.dataDirectory, asZxid(await ensemble.untilEqual()));
    const store = temporaryDirectory('store');
    await backup(['init', file, '--store', store]);
    await backup(['now', file]);

    await t.test('all thirteen checks report their measurements', async () => {
      const { code, stdout } = await doctor([file, ...servers]);
      for (const pattern of [
        /^\w+ +health +All 3 members serve/m,
        /log disk +\d+ synced appends: p50/,
        /room +.* free in/,
        /^ok +data files +snapshot\.\w+ and \d+ transactions lead to/m,
        /^ok +ensemble +server.2 is (leader|follower) at 0x\w+, version 3\./m,
        /^ok +configuration +3 voters; all members agree/m,
        /^ok +agreement +server.1, server.2, server.3 have the same digest/m,
        /^ok +clocks/m,
        /^ok +numbers +the sequence counter of \/: 0.0 %/m,
        /^ok +sizes +the largest list of children is that of \/: 943 B/m,
        /^ok +sessions +no known expiry/m,
        /^ok +backup +the store is writable and has no gap/m,
        /^warning +security +every client can create znodes in \//m,
      ])
        assert.match(stdout, pattern);
      assert.equal(code, 1, stdout);
    });

    await t.test("Java's tools read the backup, and print the same as ours", async () => {
      const folder = temporaryDirectory('get');
      await backup(['get', join(folder, 'first'), '--store', store]);
      await runMeerkatOk(['backup', 'drill', '--store', store]);
      await backup(['get', join(folder, 'drilled'), '--store', store]);
      const runs = readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap(
        (path): ToolRun[] => {
          if (path.includes('/log.')) return [['log', path]];
          return path.includes('/snapshot.') ? [['snapshot', `-d ${path}`]] : [];
        },
      );
      assert.deepEqual(new Set(runs.map(([tool]) => tool)), new Set(['log', 'snapshot']));
      await assertSameAsJava(folder, runs);
    });

    await t.test('a shifted clock is found', async () => {
      const shift = 'data:text/javascript,const { now } = Date; Date.now = () => now() - 6e5;';
      const { stdout } = await doctor([file, ...servers], ['--import', shift]);
      assert.match(stdout, /^warning +clocks +server.3 is (59|60)\d,\d+ ± .* ahead of .* Run NTP/m);
      assert.match(stdout, /^warning +clocks +server.2 is (59|60)\d,/m);
    });

    await third.kill();
    await ensemble.leader();
    await ensemble.untilServing();

    await t.test('a closed port is named with its member', async () => {
      const [, port] = /^server.3=.*:(\d+):participant/m.exec(readFileSync(file, 'utf8')) ?? [];
      const { stdout } = await doctor([file]);
      assert.match(
        stdout,
        new RegExp(`election port of server.3, 127.0.0.1:${port}, is closed.*firewall`),
      );
    });

    await t.test('a copied myid is critical', async () => {
      copyFileSync(join(first.dataDirectory, 'myid'), join(third.dataDirectory, 'myid'));
      const { code, stdout } = await doctor([third.configPath, '--json']);
      assert.match(
        stdout,
        /"critical","measured":".*has myid 1, but server.1 runs.*"remedy":"Write the N/,
      );
      assert.equal(code, 2);
    });
  },
  { timeoutMs: 300_000 },
);

for (const kind of ['meerkat', 'java'] as const) {
  peerTest(
    `the doctor does not take the slow disk of a ${kind} follower for a deleted log`,
    ['java', 'zookeeper.jar', 'gcc'],
    async (t) => {
      const disk = new SlowDisk();
      const ensemble = await Ensemble.of(t, {
        voters: [kind, 'meerkat', 'meerkat'],
        config: { syncLimit: 120, initLimit: 120 },
        memberOptions: disk.of(1),
      });
      await ensemble.start(3);
      const client = await connect(ensemble.member(3).connectString);
      t.after(() => client.close());
      disk.hold();
      await client.create('/held');
      await until('a sync waits', () => disk.isWaitedFor);
      await client.create('/applied-but-not-logged');
      await ensemble.untilEqual();

      const args = [meerkatPath, 'doctor', ensemble.member(1).configPath];
      const child = track(spawn(process.execPath, args));
      let report = '';
      child.stdout.on('data', (text) => {
        report += text;
        // The doctor has read the files when it prints its first finding.
        disk.delay(0);
      });
      await once(child, 'close');
      assert.match(report, /^ok +data files /m);
    },
  );
}

peerTest('the doctor finds a full log disk', ['overlay-root'], async () => {
  const cwd = temporaryDirectory('doctor');
  mkdirSync(join(cwd, 'logs'));
  writeFileSync(
    join(cwd, 'zoo.cfg'),
    `dataDir=.\ndataLogDir=logs\nclientPort=${await freePort()}\n`,
  );
  const script = 'mount -t tmpfs -o size=1m none logs && head -c 1M /dev/zero > logs/other && "$@"';
  const command = [process.execPath, meerkatPath, 'doctor', 'zoo.cfg'];
  const { code, stdout } = await runProgram(
    'unshare',
    ['--mount', 'sh', '-c', script, 'sh', ...command],
    { cwd },
  );
  assert.match(
    stdout,
    /^critical +log disk +the disk of dataLogDir is full. Free space on that disk/m,
  );
  assert.match(stdout, /^critical +room +0 B free in \S*logs.* enlarge it/m);
  assert.equal(code, 2);
});
