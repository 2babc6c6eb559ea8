import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import {
  addValues,
  clusterTest,
  evaluate,
  guide,
  guideValues,
  holdSession,
  inTurn,
  rootChildren,
  serviceAddress,
} from '../../support/containers/engine.ts';
import { writeReleaseImage } from '../../support/containers/image-archives.ts';
import { newestRelease } from '../../support/releases.ts';

async function addRelease(folder: string): Promise<void> {
  const tree = await writeReleaseImage(join(folder, 'images/release.tar'));
  cpSync(join(tree, 'deploy/helm/meerkat'), join(folder, 'home/former-chart'), { recursive: true });
}

clusterTest('rollouts keep the data and the sessions', addRelease, async (machine, t) => {
  let hosts = '';
  const has = async (...names: string[]) =>
    assert.deepEqual(await rootChildren(machine, hosts), names);
  const writeAndFindInStore = async (path: string) => {
    await evaluate(machine, hosts, `zk.create('${path}')`);
    const show = `meerkat history show ${path} --at latest --source /backup/zk`;
    await machine.until(`sleep 4; kubectl exec meerkat-0 -c meerkat -- ${show}`, 180);
  };
  const names = [0, 1, 2, 3].map((number) => `meerkat-${number}.meerkat-peers`).join(' ');

  await inTurn(t, {
    'the chart of the release installs with its own values': async () => {
      await machine.run(`helm install meerkat former-chart --values my-values.yaml --set image.tag=${newestRelease}
        kubectl rollout status statefulset/meerkat`);
      hosts = await serviceAddress(machine, 'meerkat');
      await holdSession(machine, hosts);
      await writeAndFindInStore('/former');
    },

    'an upgrade with the same values continues the backup in its timeline': async () => {
      await machine.run(guide('Upgrade'));
      await writeAndFindInStore('/upgraded');
      await has('former', 'session', 'upgraded');
      assert.match(await machine.run('ls -d /volumes/backup/zk/0*'), /^\S+000001$/);
    },

    'two rollouts turn TLS on beside plain clients': async () => {
      await machine.run(`issue-certificate meerkat ${names}`);
      await addValues(machine, guideValues('existingSecret'));
      await machine.run(guide('Turn TLS on'));
      await has('former', 'session', 'upgraded');
      await machine.run('systemctl stop session');
      hosts = await serviceAddress(machine, 'meerkat', 2281);
      await machine.until(`sleep 9; zk ${hosts} "zk.create('/session', ephemeral=True)"`);
      await holdSession(machine, hosts);
    },

    'the third closes the plain ports, and the commands in a pod still work': async () => {
      await machine.run(guide('Upgrade'));
      await has('former', 'session', 'upgraded');
      assert.equal((await machine.try('kubectl exec meerkat-0 -- nc -z localhost 2181')).code, 1);
      await evaluate(machine, hosts, "zk.create('/billing'), zk.delete('/billing')");
      await machine.run(guide('Undo a change'));
      const doctor = await machine.try('kubectl exec meerkat-0 -- meerkat doctor');
      assert.match(doctor.output, /^ok +data files/m);
      assert.doesNotMatch(doctor.output, /^critical/m);
    },

    'a voter and an observer join, with a renewed certificate': async () => {
      await machine.run(`issue-certificate meerkat ${names} meerkat-observers-0.meerkat-observers`);
      await addValues(machine, 'replicaCount: 4\nobservers: { count: 1 }');
      await machine.run(`${guide('Upgrade')}kubectl rollout status statefulset/meerkat-observers`);
      const listing = await machine.run('kubectl exec meerkat-observers-0 -- zkCli.sh ls /');
      assert.match(listing, /\[billing, former, session, upgraded, zookeeper]/);
      await writeAndFindInStore('/grown');
    },
  });
});
