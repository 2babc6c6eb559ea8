import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { fourLetterWord } from '../support/four-letter-words.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { freePort } from '../support/ports.ts';
import { RunningProgram } from '../support/running-program.ts';

/* The lines of ZooKeeper's log for which the tests of other projects wait. */

test("a server serves when its log has ZooKeeper's lines about the start", async (t) => {
  const port = await freePort();
  const args = ['server', '-Dadmin.serverPort=0', String(port), 'data'];
  const server = new RunningProgram(args, temporaryDirectory('lines'));
  t.after(() => server.close('SIGKILL'));
  await server.printed(/binding to port/);
  assert.match(await fourLetterWord(port, 'srvr'), /^Mode: standalone$/m);
  const [, adminPort, path] = await server.printed(
    /Started AdminServer on address 127\.0\.0\.1, port (\d+) and command URL (\/commands)/,
  );
  assert.equal((await fetch(`http://127.0.0.1:${adminPort}${path}/ruok`)).status, 200);
  const before = server.output.slice(0, server.output.indexOf('Started AdminServer'));
  for (const line of [
    `binding to port 0.0.0.0/0.0.0.0:${port}`,
    `binding to port /0.0.0.0:${port}`,
    'PrepRequestProcessor (sid:0) started',
    'ZooKeeper audit is disabled.',
  ]) {
    assert.ok(before.includes(line), line);
  }
});

test('a server that cannot open its client port logs no line about a start', async (t) => {
  const [port, cwd] = [String(await freePort()), temporaryDirectory('lines')];
  const options = ['server', '-DclientPortAddress=127.0.0.1', '-Dadmin.serverPort=0', port];
  const first = new RunningProgram([...options, 'first'], cwd);
  t.after(() => first.close('SIGKILL'));
  await first.printed(RegExp(`binding to port /127.0.0.1:${port}`));
  const second = new RunningProgram([...options, 'second'], cwd);
  assert.equal(await second.exitCode, 1);
  assert.doesNotMatch(second.output, /binding to port|Started AdminServer|audit is/);
});

test('a member logs its port without a leader, and the election when it serves', async (t) => {
  const ensemble = await Ensemble.create({ voters: ['meerkat', 'meerkat'] });
  t.after(() => ensemble.kill());
  const first = ensemble.member(1);
  first.start();
  await first.until('logs its port', async () => first.log.includes('binding to port'));
  assert.doesNotMatch(first.log, /LEADER ELECTION TOOK|PrepRequestProcessor/);
  ensemble.member(2).start();
  const [leader, follower] = [await ensemble.leader(), await ensemble.follower()];
  const leads = RegExp(`LEADING - LEADER ELECTION TOOK - \\d+ MS.*\\(sid:${leader.id}\\) st`, 's');
  const follows = /FOLLOWING - LEADER ELECTION TOOK - \d+ MS/;
  await leader.until('logs the election', async () => leads.test(leader.log));
  await follower.until('logs the election', async () => follows.test(follower.log));
});
