/** Tests on the emulated machine with Docker and Kubernetes, and the steps that they share. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Machine, startMachine } from '../machine/machine.ts';
import { printed } from '../machine/operator.ts';
import { programsDirectory, repositoryRoot, temporaryDirectory } from '../paths.ts';
import { peerTest } from '../peers.ts';
import { writeOwnImage } from './image-archives.ts';

type Body = (machine: Machine, t: TestContext) => Promise<void>;

/** Adds to the files that the machine gets in `/run/tests`. */
type AddFiles = (folder: string) => Promise<unknown>;

/** Registers a test whose machine has `deploy/` and the files of `testdata/` in its directory. */
export function engineTest(name: string, addFiles: AddFiles, body: Body): void {
  const run = async (t: TestContext): Promise<void> => {
    const folder = temporaryDirectory('files');
    const copy = (from: string, to: string) => cpSync(from, join(folder, to), { recursive: true });
    copy(join(programsDirectory, 'containers'), 'bin');
    copy(join(repositoryRoot, 'tests/soak/containers/testdata'), 'home');
    for (const path of ['deploy', '.dockerignore'])
      copy(join(repositoryRoot, path), `home/${path}`);
    await addFiles(folder);
    const machine = await startMachine(t, { guest: 'containers', files: ['-C', folder, '.'] });
    await machine.run('cp /run/tests/bin/* /usr/local/bin; cp -r /run/tests/home/. .');
    await body(machine, t);
  };
  peerTest(name, ['containers', 'image-programs', 'zip'], run, { timeoutMs: Infinity });
}

/**
 * The same with a running Kubernetes, the image of this clone, and the first values of the guide.
 */
export function clusterTest(name: string, addFiles: AddFiles | null, body: Body): void {
  const addImages: AddFiles = async (folder) => {
    await writeOwnImage(join(folder, 'images/own.tar'));
    await addFiles?.(folder);
  };
  engineTest(name, addImages, async (machine, t) => {
    await machine.run('start-cluster');
    // The node has one processor.
    const requests = 'resources: { requests: { cpu: 100m, memory: 128Mi } }';
    await addValues(machine, `${guideValues('image')}${requests}`);
    await body(machine, t);
  });
}

/** Runs the subtests in their order, until one fails: each needs the state after the last. */
export async function inTurn(t: TestContext, steps: Record<string, () => Promise<void>>) {
  for (const [name, step] of Object.entries(steps)) {
    let hasPassed = false;
    await t.test(name, async () => {
      await step();
      hasPassed = true;
    });
    if (!hasPassed) return;
  }
}

/** Returns a script of the guide, as it is printed. */
export function guide(heading: string, index = 0): string {
  return printed('guides/containers', heading, index);
}

/** Returns the values of the guide that begin with a key. */
export function guideValues(key: string): string {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/containers.md'), 'utf8');
  const blocks: string[] = page.match(/(?<=^```yaml\n).*?(?=^```)/gms) ?? [];
  return blocks.find((block) => block.startsWith(`${key}:`)) ?? assert.fail(`no values for ${key}`);
}

export async function addValues(machine: Machine, text: string): Promise<void> {
  await machine.run(`cat >>my-values.yaml <<'END'\n${text}\nEND`);
}

/** Returns the address of a service for clients. */
export async function serviceAddress(machine: Machine, name: string, port = 2181): Promise<string> {
  return `${await machine.run(`kubectl get service ${name} -o jsonpath={.spec.clusterIP}`)}:${port}`;
}

/** Evaluates an expression of Python, in which `zk` is a client. Returns its value as text. */
export async function evaluate(machine: Machine, hosts: string, expression: string) {
  return (await machine.run(`zk ${hosts} "${expression}"`)).split('\n').at(-1);
}

/** Returns the names of the root's children, without `zookeeper`. */
export async function rootChildren(machine: Machine, hosts: string): Promise<string[]> {
  const names = await evaluate(machine, hosts, "' '.join(sorted(zk.get_children('/')))");
  return names?.split(' ').filter((name) => name !== 'zookeeper') ?? [];
}

/** Starts a client whose ephemeral znode `/session` lasts as long as its first session. */
export async function holdSession(machine: Machine, hosts: string): Promise<void> {
  const hold = "zk.create('/session', ephemeral=True), time.sleep(1e6)";
  await machine.run(`systemd-run -q -d -u session zk ${hosts} "${hold}"`);
  await machine.until(`zk ${hosts} "zk.get('/session')"`);
}
