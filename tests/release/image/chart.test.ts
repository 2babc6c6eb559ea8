import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { runProgramOk } from '../../support/child-processes.ts';
import { guide, guideValues } from '../../support/containers/engine.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { condaTest, withCondaTools } from '../../support/release/conda-tools.ts';
import { startApiServer } from '../../support/release/image/api-server.ts';
import { readDeployFile } from '../../support/release/image/image.ts';
import { until } from '../../support/until.ts';

/* Checks the text of the Helm chart. The soak `containers` runs its pods. */

const chart = 'deploy/helm/meerkat';
const allValues = '--values tests/release/image/testdata/all-values.yaml';

condaTest('the chart passes helm lint and renders the committed StatefulSet', [], async () => {
  await output(`helm lint --strict ${chart}`);
  const rendered = await output('deploy/kubernetes/render.sh');
  assert.equal(readDeployFile('kubernetes/meerkat.yaml'), rendered);
});

condaTest('values become lines of zoo.cfg and ports, and restart the pods', [], async () => {
  const text = await output(`helm template zk ${chart} ${allValues}`);
  assert.match(text, /^ +jute\.maxbuffer=4194304$/m);
  assert.match(text, /^ +audit\.enable=false$/m);
  assert.match(text, /^ +server\.5=zk-meerkat-4\.zk-meerkat-peers:2888:3888$/m);
  assert.match(text, /name: client-tls, port: 2281/);
  assert.deepEqual(text.match(/(?<=scheme: )\w+/g), ['HTTPS', 'HTTPS', 'HTTPS']);
  assert.doesNotMatch(text, /\b2181\b|clientPort/);
  const changed = await output(`helm template zk ${chart} ${allValues} --set config.tickTime=500`);
  assert.notEqual(/configMap: .*/.exec(changed)?.[0], /configMap: .*/.exec(text)?.[0]);
});

condaTest('the first election needs all voters, unless the values turn that off', [], async () => {
  const linesWith = async (options: string) =>
    (await output(`helm template ${chart} ${options}`)).match(/bootstrapNeedsAllVoters=.*/g);
  assert.deepEqual(await linesWith(''), ['bootstrapNeedsAllVoters=true']);
  const off = '--set config.bootstrapNeedsAllVoters=false';
  assert.deepEqual(await linesWith(off), ['bootstrapNeedsAllVoters=false']);
});

condaTest('the pods get the account, variables, volumes and containers', [], async () => {
  const text = await output(`helm template zk ${chart} ${allValues}`);
  assert.match(text, /^kind: ServiceAccount\nmetadata:\n {2}name: "zk-meerkat"$/m);
  assert.match(text, /serviceAccountName: "zk-meerkat"/);
  for (const shared of ['name: AWS_REGION', 'name: keys', 'mountPath: /audit']) {
    assert.equal(text.split(shared).length, 2, shared);
  }
  assert.match(text, /initContainers:.*name: first\n.*name: audit-reader/s);
  const existing = await output(`helm template ${chart} --set serviceAccount.name=other`);
  assert.match(existing, /serviceAccountName: "other"/);
  assert.doesNotMatch(existing, /kind: ServiceAccount|backup\.store/);
});

condaTest('the values of the backup become keys of zoo.cfg, and prune nothing', [], async () => {
  const keysWith = async (options: string) =>
    (await output(`helm template ${chart} ${options}`)).match(/(?<=^ +backup\.)\w+=.*/gm);
  const secure = '--values tests/release/image/testdata/secure-values.yaml';
  assert.deepEqual(await keysWith(secure), [
    'interval=1s',
    'keep=forever',
    'keyFile=/secrets/backup.key',
    'store=/backup/zk',
  ]);
  const declaration = /name: MEERKAT_NEW_STORE, value: "\/backup\/zk"/;
  for (const values of [secure, "--set 'config.backup\\.store=/backup/zk'"])
    assert.match(await output(`helm template ${chart} ${values}`), declaration);
  const own = "--set backup.store=/b,backup.keep=7d,'config.backup\\.drillInterval=never'";
  assert.deepEqual(await keysWith(own), ['drillInterval=never', 'keep=7d', 'store=/b']);
});

condaTest('names and labels can be set, but not those of the selector', [], async () => {
  const labels = "podLabels.team=data,'podLabels.app\\.kubernetes\\.io/name=other'";
  const text = await output(`helm template a ${chart} --set fullnameOverride=zk,${labels}`);
  assert.match(text, /server\.1=zk-0\.zk-peers:/);
  assert.match(text, /io\/name: meerkat\n +team: data\n/);
  assert.doesNotMatch(text, /a-meerkat|name: other/);
});

condaTest("the guide's values admit Prometheus to the admin port of all pods", [], async () => {
  const file = `${temporaryDirectory('values')}/my-values.yaml`;
  writeFileSync(file, guideValues('podMonitor'));
  const text = await output(`helm template meerkat ${chart} --values ${file}`);
  assert.match(text, /- ports:\n +- port: 8080\n +from:\n +- namespaceSelector:\n.*\n.*monitoring/);
  assert.match(text, /kind: PodMonitor.*"release":"prometheus".*port: admin.*scheme: http\b/s);
  const secure = await output(`helm template meerkat ${chart} --values ${file} ${allValues}`);
  assert.match(secure, /scheme: https\n +tlsConfig/);
});

condaTest(
  'a parent chart closes the plain port with false, and has both by default',
  [],
  async () => {
    const parent = temporaryDirectory('parent-chart');
    await output(`mkdir ${parent}/charts && cp -r ${chart} ${parent}/charts`);
    writeFileSync(`${parent}/Chart.yaml`, 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    const render = (config: object) => {
      writeFileSync(`${parent}/values.yaml`, JSON.stringify({ meerkat: { config } }));
      return output(`helm template ${parent}`);
    };
    const secureClientPort = 2281;
    const plain = /^ +clientPort=2181$/m;
    assert.doesNotMatch(
      await render({ secureClientPort, clientPort: false }),
      /\b2181\b|clientPort/,
    );
    assert.match(await render({ secureClientPort }), plain);
    assert.match(await render({ secureClientPort, clientPort: 2181 }), plain);
    assert.match(await render({}), plain);
    assert.match(await output(`helm template ${chart} --set config.secureClientPort=2281`), plain);
  },
);

condaTest('members admit new pods by name, unless the values have other rules', [], async () => {
  const secure = `helm template zk ${chart} --values tests/release/image/testdata/secure-values.yaml`;
  const namesWith = async (value: string) =>
    (await output(`${secure} --set 'config.ssl\\.quorum\\.${value}'`)).match(/allowedNames=.*/g);
  assert.deepEqual(await namesWith('clientAuth=need'), ['allowedNames=*.zk-meerkat-peers']);
  assert.deepEqual(await namesWith('allowedNames=zk.example'), ['allowedNames=zk.example']);
  assert.equal(await namesWith('hostnameVerification=false'), null);
});

condaTest('observers have pods of their own', [], async () => {
  const values = `${allValues} --set observers.count=2,observers.resources.limits.memory=7Gi`;
  const text = await output(`helm template zk ${chart} ${values}`);
  assert.match(
    text,
    /server\.102=zk-meerkat-observers-1\.zk-meerkat-observers:2888:3888:observer$/m,
  );
  const [voters = '', observers = ''] = text
    .split('---')
    .filter((part) => /kind: StatefulSet/.test(part));
  assert.match(observers, /replicas: 2\n.*start\.sh, "101"\].*memory: 7Gi/s);
  assert.doesNotMatch(observers, /io\/name: meerkat[,\n]/);
  assert.match(voters, /replicas: 5\n.*preStop/s);
  assert.doesNotMatch(voters, /7Gi|observer/);
});

condaTest('observers wait for the permit to stop, unless there is only one', [], async () => {
  const hooksWith = async (count: number) =>
    (await output(`helm template ${chart} --set observers.count=${count}`)).match(/preStop/g);
  assert.equal((await hooksWith(2))?.length, 2);
  assert.equal((await hooksWith(1))?.length, 1);
});

condaTest('a single replica is a standalone server that stops at once', [], async () => {
  const text = await output(`helm template ${chart} --set replicaCount=1`);
  assert.doesNotMatch(text, /server\.1|preStop/);
});

condaTest('the chart refuses values that cannot work', [], async () => {
  for (const [value, message] of Object.entries({
    'replicaCount=2': /replicaCount/,
    'replicaCount=1,observers.count=1': /Cannot add observers/,
    'replicas=5': /'replicas' not allowed/,
    'config.dataLogDir=/datalog': /Cannot set config.dataLogDir/,
    'config.clientPort=null': /Cannot serve clients/,
    'config.clientPort=false': /Cannot serve clients/,
    'config.clientPort=true': /clientPort/,
    'config.admin\\\\.needClientAuth=true': /Cannot set config.admin.needClientAuth/,
    'backup.store=backups': /backup\/store/,
    'backup.options[0]=--interval=5s': /'options' not allowed/,
    'fullnameOverride=Zk': /fullnameOverride/,
  })) {
    await assert.rejects(output(`helm template ${chart} --set ${value}`), message);
  }
});

condaTest('Kubernetes accepts the chart', ['network-namespaces'], async (t) => {
  const run = await startApiServer(t);
  const succeed = async (line: string) => {
    const { code, stdout, stderr } = await run(line);
    assert.equal(code, 0, stderr);
    return stdout.trim().replaceAll('\n', ', ');
  };
  t.diagnostic(`started ${await succeed('kube-apiserver --version')}`);

  await t.test('all objects are valid and meet the restricted Pod Security Standard', async () => {
    await succeed(`kubectl create namespace strict &&
      kubectl label namespace strict pod-security.kubernetes.io/warn=restricted`);
    const create = 'kubectl create -n strict --validate=strict --warnings-as-errors -f -';
    t.diagnostic(await succeed(`${create} <deploy/kubernetes/meerkat.yaml`));
    await succeed(
      `helm template ${'a'.repeat(53)} ${chart} ${allValues} --set observers.count=2 | ${create}`,
    );
    const root = '--set podSecurityContext.runAsUser=0';
    const { code, stderr } = await run(`helm template ${chart} ${root} | ${create}`);
    assert.equal(code, 1);
    assert.match(stderr, /would violate PodSecurity/);
  });

  const setReady = (count: number, name = 'meerkat') =>
    succeed(`kubectl patch statefulset ${name} --subresource status --type merge \\
      -p '{"status": {"replicas": ${count}, "readyReplicas": ${count}}}'`);

  await t.test(
    'an upgrade is refused while a member is down, unless a value allows it',
    async () => {
      assert.match(await succeed(`helm install meerkat ${chart}`), /meerkat-peers\.default:2181/);
      const upgrade = `helm upgrade meerkat ${chart} --set observers.count=2`;
      assert.match((await run(upgrade)).stderr, /Cannot upgrade: 0 of 3 voters are ready/);
      await setReady(2);
      assert.match((await run(upgrade)).stderr, /Cannot upgrade: 2 of 3 voters are ready/);
      assert.match(
        await succeed(`${upgrade},upgradeWhileDown=true`),
        /meerkat-observers\.default:/,
      );
      await setReady(3);
      assert.match((await run(upgrade)).stderr, /Cannot upgrade: 0 of 2 observers are ready/);
      await setReady(2, 'meerkat-observers');
      await succeed(upgrade);
    },
  );

  await t.test('an upgrade cannot rename the pods and their volumes', async () => {
    const { stderr } = await run(`helm upgrade meerkat ${chart} --set fullnameOverride=zk`);
    assert.match(stderr, /Cannot rename meerkat to zk/);
  });

  await t.test('an upgrade adds only one member at a time', async () => {
    const upgrade = `helm upgrade meerkat ${chart} --set replicaCount`;
    assert.match((await run(`${upgrade}=5`)).stderr, /Cannot change replicaCount from 3 to 5/);
    for (const count of [4, 5]) {
      await succeed(`${upgrade}=${count}`);
      await setReady(count);
    }
  });

  await t.test('the next change waits until all pods have the last one', async () => {
    await succeed(`kubectl create serviceaccount default &&
      kubectl run meerkat-0 --image=meerkat --annotations=meerkat/members=4`);
    const upgrade = `helm upgrade meerkat ${chart} --set replicaCount`;
    assert.match((await run(`${upgrade}=6`)).stderr, /Cannot change replicaCount from 4 to 6/);
    await succeed(`${upgrade}=4`);
  });
});

condaTest(
  "the guide's rollback replaces a broken pod that Kubernetes leaves",
  ['network-namespaces'],
  async (t) => {
    // With this gate, the controller of 1.34 behaves as those of 1.35.0 to 1.35.3 do by default.
    const gate = '--feature-gates=MaxUnavailableStatefulSet=true';
    const run = await startApiServer(t, `--controllers=statefulset,serviceaccount ${gate}`);
    const succeed = async (script: string) => {
      const { code, stderr } = await run(`set -e; ${script}`);
      assert.equal(code, 0, stderr);
    };
    const untilTags = (tags: string) =>
      until(`the pods have ${tags}`, async () => {
        const { stdout } = await run('kubectl get pods -o jsonpath={..image}');
        return stdout.replaceAll('meerkat:', '') === tags;
      });
    await succeed(`helm install meerkat ${chart} --set image.tag=good`);
    await untilTags('good good good');
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    await succeed(`for n in 0 1 2; do
        kubectl patch pod meerkat-$n --subresource status -p '${JSON.stringify({ status })}'
      done
      kubectl rollout status statefulset/meerkat
      helm upgrade meerkat ${chart} --set image.tag=broken`);
    await untilTags('good good broken');
    // No kubelet runs, so a pod has no log and does not become ready.
    await succeed(guide('Upgrade', 1).replace(/^kubectl (logs|rollout) .*/gm, ''));
    await untilTags('good good good');
  },
);

async function output(line: string): Promise<string> {
  return (await runProgramOk('sh', ['-c', line], withCondaTools)).stdout;
}
