import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  clusterTest,
  evaluate,
  guide,
  holdSession,
  inTurn,
  rootChildren,
  serviceAddress,
} from '../../support/containers/engine.ts';
import { writeZooKeeperImage } from '../../support/containers/image-archives.ts';
import { until } from '../../support/until.ts';

const heading = 'Come from a StatefulSet of ZooKeeper';

clusterTest(
  "both ways of the guide take over ZooKeeper's pods",
  (folder) => writeZooKeeperImage(join(folder, 'images/zookeeper.tar')),
  async (machine, t) => {
    let former = '';
    const srvr = (pod: string) =>
      machine.run(`kubectl exec ${pod} -- bash -c 'echo srvr | nc localhost 2181'`);
    const findLeader = async () => {
      for (const pod of ['zookeeper-0', 'zookeeper-1', 'zookeeper-2'])
        if (/Mode: leader/.test(await srvr(pod))) return pod;
      return undefined;
    };

    await inTurn(t, {
      'ZooKeeper serves': async () => {
        await machine.run(`kubectl create --validate=false -f zookeeper-pods.yaml
          kubectl rollout status statefulset/zookeeper`);
        former = await serviceAddress(machine, 'zookeeper');
        await evaluate(machine, former, "zk.create('/java', b'1'), zk.set('/java', b'2')");
      },

      'the chart starts on a copy of its files': async () => {
        await machine.run(guide(heading, 1));
        // The start of three more pods can starve the emulated Java servers into an election.
        const leader = await until('ZooKeeper has a leader', findLeader, { deadlineMs: 180_000 });
        await machine.run(guide(heading, 2).replace('zookeeper-0', leader));
        await machine.run(guide('Restore the backup', 3));
        const hosts = await serviceAddress(machine, 'meerkat');
        assert.equal(await evaluate(machine, hosts, "zk.set('/java', b'3').version"), '2');
        await machine.until('sleep 9; kubectl exec meerkat-0 -- meerkat status', 180);
        await machine.run(
          'helm uninstall meerkat; kubectl delete pod meerkat-{0,1,2} --ignore-not-found',
        );
      },

      'a new image in its own StatefulSet keeps the sessions': async () => {
        await machine.run(`kubectl scale statefulset zookeeper --replicas=3
          kubectl rollout status statefulset/zookeeper`);
        await holdSession(machine, former);
        assert.doesNotMatch(await srvr('zookeeper-0'), /meerkat/);
        await machine.run(guide(heading));
        assert.match(await srvr('zookeeper-0'), /meerkat/);
        assert.deepEqual(await rootChildren(machine, former), ['java', 'session']);
      },
    });
  },
);
