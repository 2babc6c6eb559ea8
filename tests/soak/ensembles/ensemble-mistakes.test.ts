import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ProgramResult } from '../../support/child-processes.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { Load } from '../../support/load-client.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import type { ServerProcess } from '../../support/server-process.ts';

/*
 * Tests mistakes in the configuration of a member: the new server exits with a message that says
 * what to change, and the running members are not affected.
 */
test('a server with the data directory or id of a running member exits with an explanation', async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'] });
  await ensemble.start(3);
  const load = await Load.begin(ensemble.connectString, 2, 10_000);
  load.run();
  const second = ensemble.member(2);

  await t.test('the server has its own directory, but the id of a running member', async () => {
    const { code, stdout } = await startBeside(second, temporaryDirectory('twin'), '2');
    assert.equal(code, 14, stdout);
    assert.match(stdout, /EADDRINUSE, another process uses the port; stop it, or change the port/);
  });

  await t.test('the server has the data directory of a running member', async () => {
    const { code, stderr } = await startBeside(second, second.dataDirectory, null);
    assert.equal(code, 3, stderr);
    assert.match(
      stderr,
      new RegExp(
        `Cannot use the data directory .*: the server with process id ${second.pid} uses it; stop that server, or change dataDir`,
      ),
    );
  });

  await t.test('the server has an id without a server.N line', async () => {
    const { code, stderr } = await startBeside(second, temporaryDirectory('unknown'), '7');
    assert.equal(code, 2, stderr);
    assert.match(stderr, /myid: Cannot find this server among the members: its id is 7, but/);
  });

  await t.test('a member cannot restart with the id of another one, but with its own', async () => {
    const third = ensemble.member(3);
    await third.stop();
    writeFileSync(join(third.dataDirectory, 'myid'), '2\n');
    third.start();
    await third.ended();
    assert.equal(third.ending, 14, third.logTail());
    writeFileSync(join(third.dataDirectory, 'myid'), '3\n');
    third.start();
    await third.untilServing();
  });

  await load.untilProgress();
  await load.pauseAndCheck(ensemble.connectString);
  await load.close();
});

/**
 * Starts a server with the configuration of a member, but another client port and data directory,
 * and waits until it exits.
 */
async function startBeside(
  member: ServerProcess,
  dataDirectory: string,
  myId: string | null,
): Promise<ProgramResult> {
  const folder = temporaryDirectory('mistake');
  mkdirSync(dataDirectory, { recursive: true });
  if (myId !== null) writeFileSync(join(dataDirectory, 'myid'), `${myId}\n`);
  const config = readFileSync(member.configPath, 'utf8')
    .replace(/^dataDir=.*$/m, `dataDir=${dataDirectory}`)
    .replace(/^clientPort=.*$/m, `clientPort=${await freePort()}`);
  const path = join(folder, 'zoo.cfg');
  writeFileSync(path, config);
  return runMeerkat(['server', path]);
}
