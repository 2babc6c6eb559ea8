import assert from 'node:assert/strict';
import {
  clusterTest,
  evaluate,
  guide,
  holdSession,
  inTurn,
  rootChildren,
  serviceAddress,
} from '../../support/containers/engine.ts';

const upgrade = 'helm upgrade meerkat deploy/helm/meerkat --values my-values.yaml';

clusterTest('one values file serves through the repairs of the guide', null, async (machine, t) => {
  let hosts = '';
  const has = async (...names: string[]) =>
    assert.deepEqual(await rootChildren(machine, hosts), names);
  const restarts = (pod: string) =>
    `kubectl get pod ${pod} -o jsonpath={..containerStatuses[0].restartCount} | grep -x '[1-9]'`;
  /** The claims go first, so that each pod returns with a new one. */
  const loseVolumes = (numbers: string) =>
    machine.run(`kubectl delete pvc data-meerkat-{${numbers}} --wait=false
      kubectl delete pod meerkat-{${numbers}} --now`);
  const untilStatus = (pod: string, pattern: string) =>
    machine.until(
      `sleep 4; kubectl exec ${pod} -- meerkat status | xargs -0 | tr -s '\\n ' ' ' | grep '${pattern}'`,
      180,
    );

  await inTurn(t, {
    'the chart installs under the standard "restricted"': async () => {
      await machine.run(guide('Kubernetes'));
      hosts = await serviceAddress(machine, 'meerkat');
      await evaluate(machine, hosts, "zk.create('/billing/a', b'1', makepath=True)");
      await holdSession(machine, hosts);
    },

    'an undo in a pod takes back a deletion': async () => {
      await evaluate(machine, hosts, "zk.delete('/billing', recursive=True)");
      await machine.run(guide('Undo a change'));
      assert.equal(await evaluate(machine, hosts, "zk.get('/billing/a')[0]"), "b'1'");
    },

    'a wrong value stops at the first pod, and a rollback repairs it': async () => {
      await machine.run(`${upgrade} --set config.maxSessionTimeout=60s`);
      await machine.until(`sleep 4; ${restarts('meerkat-2')}`, 120);
      await machine.run(`kubectl exec meerkat-0 -- kill 1`);
      await machine.until(`sleep 4; ${restarts('meerkat-0')}`, 120);
      await machine.run('kubectl wait --for=condition=Ready pod/meerkat-0 --timeout=120s');
      // The pod could also mount its files again, as after a reboot of its node.
      await machine.run(`kubectl get configmap \\
        "$(kubectl get pod meerkat-0 -o 'jsonpath={.spec.volumes[?(@.name=="conf")].configMap.name}')"`);
      assert.match(await machine.run(guide('Upgrade', 1)), /maxSessionTimeout/);
      await has('billing', 'session');
    },

    'a pod returns on a new volume': async () => {
      await machine.run(guide('Replace a volume'));
      assert.match(await machine.run('kubectl exec meerkat-1 -- zkCli.sh get /billing/a'), /^1$/m);
      await has('billing', 'session');
      await machine.run('systemctl stop session');
    },

    'a pod tests and prunes the backup': async () => {
      await machine.run(guide('Test and prune the backup'));
      await untilStatus('meerkat-0', 'last restore test passed');
    },

    'an upgrade repairs pods that all lack memory': async () => {
      await machine.run(`${upgrade} --set resources.limits.memory=16Mi,resources.requests.memory=16Mi
        kubectl delete pod meerkat-{0,1,2} --now --ignore-not-found`);
      await machine.until(`sleep 4; ${restarts('meerkat-0')}`, 120);
      assert.match((await machine.try(upgrade)).output, /upgradeWhileDown=true.*delete pod/);
      await machine.run(guide('Repair without a quorum'));
      assert.equal(await evaluate(machine, hosts, "zk.get('/billing/a')[0]"), "b'1'");
    },

    'one pod with data is enough after accept-loss': async () => {
      await loseVolumes('1,2');
      await untilStatus('meerkat-0', 'accept-loss');
      await machine.run(guide('Replace a volume', 1));
      await evaluate(machine, hosts, "zk.create('/last')");
      const isStored = 'meerkat history show /last --at latest --source /backup/zk';
      await machine.until(`sleep 9; kubectl exec meerkat-0 -- ${isStored}`, 180);
    },

    'pods that have lost all volumes serve nothing until the restore': async () => {
      await loseVolumes('0,1,2');
      for (const number of [0, 1, 2]) await untilStatus(`meerkat-${number}`, 'does not bootstrap');
      const ready = 'kubectl get pods -o jsonpath={..containerStatuses[0].ready}';
      assert.equal(await machine.run(ready), 'false false false');
      const restore = (index: number) => guide('Restore the backup', index);
      await machine.run(restore(0));
      const [name = ''] = /(?<=--as )r\d+/.exec(await machine.run(restore(1))) ?? [];
      await machine.run(restore(2).replaceAll('r100', name));
      await machine.run(restore(3));
      await has('billing', 'last');
      await machine.until('sleep 9; kubectl exec meerkat-0 -- meerkat status', 180);
    },
  });
});
