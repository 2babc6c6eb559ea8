import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { runProgramOk } from '../../../harness/child-processes.ts';
import { withCondaTools } from '../../support/conda-tools.ts';
import type { Container } from './container.ts';

interface Probe {
  readonly httpGet: { readonly scheme: string; readonly path: string };
}

interface ContainerSpec {
  readonly command: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

interface ServerSpec extends ContainerSpec {
  readonly startupProbe: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
  readonly lifecycle: { readonly preStop: { readonly exec: { readonly command: string[] } } };
}

interface StatefulSet {
  readonly spec: { template: { spec: { containers: [ServerSpec, ContainerSpec?] } } };
}

/** A pod of the chart. */
export interface PodSpec {
  /** The content of the ConfigMap. */
  readonly files: Readonly<Record<string, string>>;
  readonly server: ServerSpec;
  readonly archiver: ContainerSpec | undefined;
}

/** Renders the chart as the release `meerkat`. Returns the pod of a voter or of an observer. */
export async function renderPod(helmOptions: string, isObserver = false): Promise<PodSpec> {
  const render = async <T>(template: string, index = 0): Promise<T> => {
    // kubectl only converts the YAML.
    const line = `helm template meerkat deploy/helm/meerkat ${helmOptions} -s templates/${template} |
      kubectl patch --local -f - --type merge -p {} -o json`;
    const { stdout } = await runProgramOk('sh', ['-c', line], withCondaTools);
    return JSON.parse(stdout.split(/^(?=\{)/m)[index] ?? '') as T;
  };
  const { spec } = await render<StatefulSet>('statefulset.yaml', isObserver ? 1 : 0);
  const { data } = await render<{ data: PodSpec['files'] }>('configmap.yaml');
  const [server, archiver] = spec.template.spec.containers;
  return { files: data, server, archiver };
}

/**
 * Starts the containers of a pod, in the same namespaces. The archiver writes to
 * /tmp/archiver.log.
 *
 * @param folders the folders of this machine for some volumes, by name
 */
export async function startPod(
  pod: Container,
  { files, server, archiver }: PodSpec,
  folders: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, text] of Object.entries(files)) writeFileSync(`${pod.root}/conf/${name}`, text);
  const volumes = server.volumeMounts.map(({ name, mountPath }) => {
    mkdirSync(pod.root + mountPath, { recursive: true });
    return name in folders ? `${folders[name]}:${mountPath}` : mountPath;
  });
  pod.start({ command: server.command, isReadOnly: true, volumes });
  if (archiver === undefined) return;
  assert.deepEqual(archiver.volumeMounts, server.volumeMounts);
  const { env = [], command, args = [] } = archiver;
  const words = [...env.map(({ name, value }) => `${name}=${value}`), ...command, ...args];
  await pod.until(`TINI_SUBREAPER=1 ${words.join(' ')} &>/tmp/archiver.log &`);
}

/**
 * Waits until the probes succeed. Like the kubelet, it avoids loopback and checks no certificate.
 */
export async function untilReady(pod: Container, { server }: PodSpec): Promise<void> {
  const host = '$(grep -o "$HOSTNAME\\..*" /etc/hosts)';
  for (const { httpGet } of [server.startupProbe, server.livenessProbe, server.readinessProbe]) {
    await pod.until(`curl -f --insecure ${httpGet.scheme}://${host}:8080${httpGet.path}`);
  }
}
