import assert from 'node:assert/strict';
import { runProgramOk } from '../../harness/child-processes.ts';
import { condaTest, withCondaTools } from '../support/conda-tools.ts';
import { startApiServer } from './support/api-server.ts';
import { readDeployFile } from './support/image.ts';

/* Checks the Helm chart. container.test.ts runs the pods of its rendered text. */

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
  assert.doesNotMatch(text, /\b2181\b|clientPort/);
  const changed = await output(`helm template zk ${chart} ${allValues} --set config.tickTime=500`);
  assert.notEqual(/checksum.*/.exec(changed)?.[0], /checksum.*/.exec(text)?.[0]);
});

condaTest('a single replica is a standalone server that stops at once', [], async () => {
  const text = await output(`helm template ${chart} --set replicaCount=1`);
  assert.doesNotMatch(text, /server\.1|preStop/);
});

condaTest('the chart refuses values that cannot work', [], async () => {
  for (const [value, message] of Object.entries({
    'replicaCount=2': /replicaCount/,
    'replicas=5': /'replicas' not allowed/,
    'config.dataLogDir=/datalog': /Cannot set config.dataLogDir/,
    'config.clientPort=null': /Cannot serve clients/,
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
    await succeed(`helm template ${'a'.repeat(53)} ${chart} ${allValues} | ${create}`);
    const root = '--set podSecurityContext.runAsUser=0';
    const { code, stderr } = await run(`helm template ${chart} ${root} | ${create}`);
    assert.equal(code, 1);
    assert.match(stderr, /would violate PodSecurity/);
  });

  await t.test('an upgrade adds only one member at a time', async () => {
    assert.match(await succeed(`helm install meerkat ${chart}`), /meerkat-peers\.default:2181/);
    const upgrade = `helm upgrade meerkat ${chart} --set replicaCount`;
    assert.match((await run(`${upgrade}=5`)).stderr, /Cannot change replicaCount from 3 to 5/);
    await succeed(`${upgrade}=4 && ${upgrade}=5`);
  });
});

async function output(line: string): Promise<string> {
  return (await runProgramOk('sh', ['-c', line], withCondaTools)).stdout;
}
