import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { programsDirectory } from '../../support/paths.ts';
import { type PeerName, peerTest, pythonPath } from '../../support/peers.ts';
import { replaceAll } from '../../support/replace-all.ts';
import { type Command, RunningProgram } from '../../support/running-program.ts';
import { takesSession } from '../../support/security/computed-password.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

/* The clients of Java and kazoo keep their sessions while their passwords change. */

const peers: PeerName[] = ['java', 'javac', 'zookeeper.jar', 'kazoo'];
const names = ['a', 'b', 'c', 'd'];

/** Four clients of each library, each with an ephemeral znode. */
async function openHolders(t: TestContext, connectString: string) {
  const commands: Command[] = [
    [pythonPath, join(programsDirectory, 'kazoo_sessions.py')],
    ['java', ...(await javaArguments('JavaSessions', 'zookeeper'))],
  ];
  const programs = commands.map(
    (each) => new RunningProgram([connectString], programsDirectory, each),
  );
  for (const [at, program] of programs.entries()) {
    t.after(() => program.close('SIGKILL'));
    for (const name of names) {
      program.type(`open ${name} 20000`);
      await program.printed(new RegExp(`^${name} connected`, 'm'));
      program.type(`lock ${name} /held-${at}${name}`);
      await program.printed(new RegExp(`^${name} locked`, 'm'));
    }
  }
  const lastLines = (): string[] =>
    programs.flatMap(({ output }) =>
      names.map(
        (name) => output.match(new RegExp(`^${name} (dis)?connected.*`, 'gm'))?.at(-1) ?? '',
      ),
    );
  const first = lastLines();
  return {
    ids: first.map((line) => BigInt(line.split(' ')[2] ?? '')),
    /** Waits until each client is connected again, with its first session. */
    async untilProgress(): Promise<void> {
      await until('the clients return', () => !lastLines().join().includes('disconnected'));
      assert.deepEqual(lastLines(), first);
      for (const { output } of programs) assert.doesNotMatch(output, /^\w expired/m);
      const zk = await connect(connectString);
      const children = await zk.getChildren('/');
      await zk.close();
      assert.equal(children.filter((name) => name.startsWith('held')).length, first.length);
    },
  };
}

function untilLogged(servers: readonly ServerProcess[], text: string): Promise<unknown> {
  return until(`each server logs "${text}"`, () => servers.every(({ log }) => log.includes(text)));
}

peerTest(
  'sessions from ZooKeeper get secret passwords, and survive the way back',
  peers,
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'java', 'java'],
      config: { tickTime: 1000 },
    });
    await ensemble.start();
    const holders = await openHolders(t, ensemble.connectString);
    await replaceAll(ensemble, holders, (member) => Object.assign(member, { target: 'meerkat' }));
    await untilLogged(ensemble.members, 'sessions have secret passwords');
    for (const [at, id] of holders.ids.entries())
      assert.equal(await takesSession(ensemble.member(1 + (at % 3)).port, id), false);
    await holders.untilProgress();
    await replaceAll(ensemble, holders, (member) => Object.assign(member, { target: 'java' }));
    // The check is able to take a session.
    assert.equal(await takesSession(ensemble.member(1).port, holders.ids[0] as bigint), true);
  },
  { timeoutMs: 400_000 },
);

peerTest(
  'with publicSessionPasswords, the sessions of a standalone server survive the way back',
  peers,
  async (t) => {
    const server = await ServerProcess.start({ target: 'meerkat' });
    t.after(() => server.kill());
    const holders = await openHolders(t, server.connectString);
    await server.stop();
    await server.restart({ config: { publicSessionPasswords: 'true' } });
    await untilLogged([server], 'sessions have public passwords');
    await server.stop();
    server.target = 'java';
    await server.restart();
    await holders.untilProgress();
  },
  { timeoutMs: 200_000 },
);
