import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { track } from '../../support/child-processes.ts';
import { isServing } from '../../support/four-letter-words.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest, zooKeeperClassPath } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { buildRelease } from '../../support/releases.ts';
import { type Command, meerkatCommand, RunningProgram } from '../../support/running-program.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { runIn } from '../../support/stored-data.ts';
import { until } from '../../support/until.ts';

/* After the way back, the newest release reads the files that the present code has written. */

const release = await buildRelease();

test('the release reads authors, sessions.log and backup.id', async (t) => {
  const port = await freePort();
  const server = await ServerProcess.start({ target: 'meerkat', config: adminKeys(port) });
  t.after(() => server.kill());
  const { directory, dataDirectory, connectString } = server;
  await runIn(directory, meerkatCommand, `shell -server ${connectString} create /a`);
  await runIn(directory, meerkatCommand, 'backup init zoo.cfg --store store');
  await server.stop();

  const address = /"address": ?"127\.0\.0\.1"/;
  assert.match(await runIn(directory, release, 'history /a --source zoo.cfg --json'), address);
  rmSync(join(dataDirectory, 'history'), { recursive: true });
  server.command = release;
  await server.restart();
  const changes = await fetch(`http://127.0.0.1:${port}/api/v1/changes?path=/a`);
  assert.match(await changes.text(), address);
  await runIn(directory, release, 'backup now zoo.cfg');
});

test('the release reads an ensemble folder', async (t) => {
  const folder = temporaryDirectory('written-files');
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  await runIn(
    folder,
    meerkatCommand,
    `init --members 127.0.0.1:${ports.join(':')} --folder cluster`,
  );
  const server = new RunningProgram(['server', 'zoo.cfg'], join(folder, 'cluster/zk1'));
  t.after(() => server.close('SIGKILL'));
  await server.printed(/serves clients/);
  await runIn(folder, release, 'user add billing --folder cluster');
  assert.match(readFileSync(join(folder, 'cluster/ensemble.json'), 'utf8'), /"billing"/);
});

peerTest(
  'the release and Java start with a rewritten zoo.cfg that names Chinese paths',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const folder = join(temporaryDirectory('written-files'), '配置');
    mkdirSync(join(folder, '数据'), { recursive: true });
    writeFileSync(join(folder, '数据/myid'), '1\n');
    const port = await freePort();
    const path = join(folder, 'zoo.cfg');
    const lines = [
      `\ufeffdataDir=${folder}/数据`,
      'initLimit=20\r\nsyncLimit=10\r\nadmin.enableServer=false',
      'standaloneEnabled=false\r\nreconfigEnabled=true',
      `server.1=127.0.0.1:${await freePort()}:${await freePort()};127.0.0.1:${port}`,
    ];
    writeFileSync(path, lines.join('\r\n'));
    const java: Command = [
      'java',
      '-cp',
      zooKeeperClassPath,
      'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    ];
    const present: Command = [...meerkatCommand, 'server'];
    const commands: Command[] = [present, [...release, 'server'], java, present];
    for (const [count, [program, ...args]] of commands.entries()) {
      const env = { ...process.env, LC_ALL: 'C.UTF-8' };
      const child = track(spawn(program, [...args, path], { env, stdio: 'ignore' }));
      t.after(() => child.kill('SIGKILL'));
      await until(`server ${count} serves`, () => isServing(port));
      const zk = await connect(`127.0.0.1:${port}`);
      await zk.create(`/${count}`);
      assert.equal((await zk.getChildren('/')).length, count + 2);
      await zk.close();
      child.kill();
      await once(child, 'exit');
    }
  },
);
