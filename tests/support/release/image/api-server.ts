import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgram } from '../../child-processes.ts';
import { temporaryDirectory } from '../../paths.ts';
import { withCondaTools } from '../conda-tools.ts';
import { Daemon } from './daemon.ts';
import { createHost } from './network.ts';

/**
 * Starts the API server of Kubernetes, which validates and stores objects but runs no pods.
 *
 * @param controllers the options of a controller manager, if one is to run
 * @returns a function that runs a shell line in which helm and kubectl use this server
 */
export async function startApiServer(t: TestContext, controllers?: string) {
  const host = await createHost(t);
  const folder = temporaryDirectory('kubernetes');
  writeCredentials(folder);
  const env = { ...withCondaTools.env, HOME: folder, KUBECONFIG: join(folder, 'kubeconfig') };
  const start = (line: string) => new Daemon(t, host, line.split(/\s+/), { cwd: folder, env });
  const run = (line: string) =>
    runProgram('nsenter', [host.enter, 'sh', '-c', line], { ...withCondaTools, env });

  const etcd = start('etcd --unsafe-no-fsync');
  await etcd.untilSuccess('etcd serves', () => run('etcdctl endpoint health'));
  const server = start(`kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=.
    --advertise-address=192.0.2.1 --service-cluster-ip-range=198.51.100.0/24
    --token-auth-file=tokens.csv --service-account-issuer=https://localhost
    --service-account-key-file=key.pem --service-account-signing-key-file=key.pem`);
  // The server creates this service as soon as it can allocate addresses.
  const probe = 'kubectl get --raw /readyz && kubectl get service kubernetes';
  await server.untilSuccess('the API server is ready', () => run(probe));
  if (controllers)
    start(`kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false ${controllers}`);
  return run;
}

function writeCredentials(folder: string): void {
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const name = 'test';
  const cluster = { server: 'https://127.0.0.1:6443', 'insecure-skip-tls-verify': true };
  const config = {
    clusters: [{ name, cluster }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
  writeFileSync(join(folder, 'key.pem'), privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(join(folder, 'tokens.csv'), `${token},${name},1,system:masters\n`);
  writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(config), { mode: 0o600 });
}
