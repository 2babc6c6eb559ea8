import assert from 'node:assert/strict';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { buildRelease, newestRelease } from '../../support/releases.ts';
import { assertSameTrees } from '../../support/trees.ts';

/* Tests the tags of changes beside a member that does not know them. */

for (const other of ['ZooKeeper', newestRelease]) {
  const isJava = other === 'ZooKeeper';
  peerTest(
    `${other} follows tagged changes and keeps their tags, and the offered undo is exact if it leads`,
    isJava ? ['java', 'zookeeper.jar'] : [],
    async (t) => {
      const options = isJava ? {} : { command: await buildRelease() };
      const ensemble = await Ensemble.of(t, {
        voters: ['meerkat', 'meerkat', isJava ? 'java' : 'meerkat'],
        memberOptions: (id) => (id === 3 ? options : {}),
      });
      const { connectString: server, configPath: source } = ensemble.member(3);
      const env = { XDG_STATE_HOME: temporaryDirectory('plans') };
      const shell = (...lines: string[]) =>
        runMeerkatOk(['shell', '-server', server, '--bare'], { input: lines.join('\n') });
      for (const id of [1, 2]) ensemble.member(id).start();
      await ensemble.untilServing();
      await ensemble.start();
      await shell('create -p /a/kept', 'create /a/revoked', 'cp -r -m why /a /b');
      await ensemble.untilEqual();
      await ensemble.kill();
      await ensemble.start(3);
      await assertSameTrees(ensemble);
      const history = await runMeerkatOk(['history', '-r', '/b', '--source', source]);
      assert.match(history.stdout, /created \/b and 2 below it {2}\(copy: "why"\)/);

      const { stderr } = await shell('delete /a/revoked', 'deleteall /a -b 1');
      const change = /To undo this: .* undo (\S+)/.exec(stderr)?.[1] ?? stderr;
      await ensemble.untilEqual();
      const place = ['--source', source, '--server', server];
      await runMeerkatOk(['undo', change, ...place, '--no-raise', '--apply'], { env });
      assert.equal((await shell('ls /a')).stdout, 'kept\n');
    },
    { timeoutMs: 900_000 },
  );
}
