import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { runProgramOk, track } from '../../child-processes.ts';
import { inTime } from '../../until.ts';

/** A network namespace with ports of its own and no route to this machine. */
export interface Host {
  readonly name: string;
  /** The argument with which `nsenter` enters it. */
  readonly enter: string;
  /** The content of /etc/hosts. */
  readonly hostsFile: string;
}

const localhost = '127.0.0.1 localhost\n';

/** Creates a host that has only a loopback interface. */
export async function createHost(t: TestContext): Promise<Host> {
  return { name: 'localhost', enter: enter(await createNamespace(t)), hostsFile: localhost };
}

/** Creates hosts that a bridge connects. */
export async function createNetwork(t: TestContext, names: readonly string[]): Promise<Host[]> {
  const address = (index: number) => `192.0.2.${index + 1}`;
  const hostsFile = localhost + names.map((name, i) => `${address(i)} ${name}\n`).join('');
  const bridge = await createNamespace(t);
  await ip(bridge, 'link add bridge0 up type bridge');
  const hosts = names.map(async (name, i) => {
    const pid = await createNamespace(t);
    await ip(bridge, `link add port${i} up master bridge0 type veth peer name eth0 netns ${pid}`);
    await ip(pid, `address add ${address(i)}/24 dev eth0\nlink set eth0 up`);
    return { name, enter: enter(pid), hostsFile };
  });
  return Promise.all(hosts);
}

/** Returns the id of a process that keeps a new namespace until the test ends. */
async function createNamespace(t: TestContext): Promise<number> {
  const holder = track(spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']));
  t.after(() => holder.kill());
  await inTime('the namespace exists', once(holder.stdout, 'data'));
  const pid = Number(holder.pid);
  await ip(pid, 'link set lo up');
  return pid;
}

function enter(pid: number): string {
  return `--net=/proc/${pid}/ns/net`;
}

function ip(pid: number, commands: string) {
  return runProgramOk('nsenter', [enter(pid), 'ip', '-batch', '-'], { input: `${commands}\n` });
}
