import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { runProgramOk, track } from '../child-processes.ts';
import { guestPath, programsDirectory, temporaryDirectory } from '../paths.ts';
import { peerTest } from '../peers.ts';
import { artifactsOf } from '../release/artifacts.ts';

export type CgroupVersion = 1 | 2;

/** The kind of a machine. */
export interface MachineOptions {
  readonly guest: 'machine' | 'containers';
  /** Arguments of tar, for the files in `/run/tests` besides those of tests/programs/machine. */
  readonly files: readonly string[];
  /** Default: 2. */
  readonly cgroups?: CgroupVersion;
}

/** The end of a script. */
export interface Outcome {
  /** The exit code, or the reason why there is none. */
  readonly code: number | string;
  /** Standard output and standard error. */
  readonly output: string;
}

/** A message of tests/programs/machine/agent.py. */
type Answer = { readonly line: string } | Pick<Outcome, 'code'>;

/** Ends the wait for a boot or a script that hangs. Emulation is too slow for a closer limit. */
const patienceMinutes = 30;
const bootId = 0;

/** Registers a test that gets a new, running machine, with the Debian package of this clone. */
export function machineTest(
  name: string,
  body: (machine: Machine, t: TestContext) => Promise<void>,
  cgroups: CgroupVersion = 2,
): void {
  const run = async (t: TestContext): Promise<void> => {
    const packages = await artifactsOf('deb');
    const names = readdirSync(packages).filter((name) => name.endsWith('_amd64.deb'));
    const files = ['-C', packages, ...names];
    await body(await startMachine(t, { guest: 'machine', files, cgroups }), t);
  };
  peerTest(name, ['machine', 'zip', 'dpkg-deb'], run, { timeoutMs: Infinity });
}

/** Boots a copy of a guest, which runs until the test ends. */
export async function startMachine(t: TestContext, options: MachineOptions): Promise<Machine> {
  const cwd = temporaryDirectory('machine');
  const files = ['-C', join(programsDirectory, 'machine'), '.', ...options.files];
  await runProgramOk('tar', ['-cf', 'files.tar', ...files], { cwd });
  const disk = join(guestPath(options.guest), 'disk');
  await runProgramOk('cp', ['--sparse=always', disk, 'disk'], { cwd, timeoutMs: 600_000 });
  const machine = new Machine(cwd, options);
  t.after(() => machine.cutPower());
  await machine.boot();
  return machine;
}

/** Debian in QEMU, as `.ci/install-machine` builds it: one emulated processor, and no network. */
export class Machine {
  readonly #folder: string;
  readonly #options: MachineOptions;
  /** The receivers of the answers, for the scripts that are running. */
  readonly #receivers = new Map<number, (answer: Answer) => void>();
  #lastId = bootId;
  #qemu: ChildProcessWithoutNullStreams | null = null;

  /** @param folder has the disks, and gets the logs */
  constructor(folder: string, options: MachineOptions) {
    this.#folder = folder;
    this.#options = options;
  }

  /** Turns the machine on, and waits until systemd has started the enabled services. */
  async boot(): Promise<void> {
    const options = qemuOptions(this.#options);
    const qemu = track(spawn('qemu-system-x86_64', options, { cwd: this.#folder }));
    this.#qemu = qemu;
    qemu.stderr.pipe(process.stderr);
    createInterface(qemu.stdout).on('line', (text) => {
      // A loss of power can cut the last message short.
      if (qemu.killed && !text.endsWith('}')) return;
      const answer = JSON.parse(text) as Answer & { id: number };
      this.#receivers.get(answer.id)?.(answer);
    });
    qemu.once('close', () => {
      this.#qemu = null;
      for (const receive of this.#receivers.values()) receive({ code: 'the machine is off' });
    });
    await this.#untilBooted();
  }

  async reboot(): Promise<void> {
    await this.run('systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot');
    await this.#untilBooted();
  }

  /** Kills QEMU. The disk keeps what the kernel has sent to it, and the page cache is gone. */
  async cutPower(): Promise<void> {
    if (this.#qemu?.kill('SIGKILL')) await once(this.#qemu, 'close');
  }

  /** Runs a script of bash as root, until a command of it fails. */
  try(script: string, onLine?: (line: string) => void): Promise<Outcome> {
    assert.ok(this.#qemu, 'the machine is off');
    const id = ++this.#lastId;
    this.#log(id, `$ ${script}`);
    this.#qemu.stdin.write(`${JSON.stringify({ id, script })}\n`);
    return this.#outcomeOf(id, onLine);
  }

  /** Runs a script that must succeed, and returns its output. */
  async run(script: string): Promise<string> {
    const { code, output } = await this.try(script);
    if (code === 0) return output;
    const journal = await this.try('journalctl --boot --lines 60 --no-hostname');
    return assert.fail(`${script}\n${output}\n--- ended with: ${code}\n${journal.output}`);
  }

  /** Repeats a command until it succeeds, for some of the machine's time. Returns all output. */
  until(command: string, seconds = 60): Promise<string> {
    return this.run(`until ${command}; do ((SECONDS < ${seconds})); sleep 1; done`);
  }

  async #untilBooted(): Promise<void> {
    this.#log(bootId, 'boot');
    const { code } = await this.#outcomeOf(bootId);
    if (code === 0) return;
    assert.fail(`Cannot boot: ${code}\n${readFileSync(join(this.#folder, 'console.log'), 'utf8')}`);
  }

  #outcomeOf(id: number, onLine?: (line: string) => void): Promise<Outcome> {
    return new Promise((resolve) => {
      const lines: string[] = [];
      const end = (code: Outcome['code']): void => {
        clearTimeout(timer);
        this.#receivers.delete(id);
        this.#log(id, `ended with: ${code}`);
        resolve({ code, output: lines.join('\n') });
      };
      const timer = setTimeout(end, patienceMinutes * 60_000, 'a timeout');
      this.#receivers.set(id, (answer) => {
        if ('code' in answer) return end(answer.code);
        this.#log(id, answer.line);
        lines.push(answer.line);
        onLine?.(answer.line);
      });
    });
  }

  #log(id: number, text: string): void {
    const time = new Date().toISOString().slice(11, 19);
    appendFileSync(join(this.#folder, 'scripts.log'), `${time} [${id}] ${text}\n`);
  }
}

function qemuOptions({ guest, cgroups = 2 }: MachineOptions): string[] {
  const kernelOptions = [
    'root=/dev/vda rw quiet console=ttyS0',
    // With random addresses, QEMU would translate the code of each process again.
    'norandmaps',
    // These only take time here.
    'mitigations=off init_on_alloc=0 cryptomgr.notests',
    ...(guest === 'containers' ? ['selinux=0 apparmor=0 audit=0'] : []),
    ...['e2scrub_reap.service', 'getty.target', 'timers.target'].map(
      (unit) => `systemd.mask=${unit}`,
    ),
    `systemd.unified_cgroup_hierarchy=${cgroups === 2}`,
  ];
  return [
    ['-nodefaults', '-display', 'none', '-nic', 'none'],
    ['-accel', 'tcg', '-cpu', 'Nehalem', '-smp', '1', '-m', guest === 'machine' ? '2G' : '5G'],
    // An instruction takes a nanosecond of the machine's time, so a slow host causes no timeouts.
    ['-icount', 'shift=0'],
    ['-kernel', join(guestPath(guest), 'kernel'), '-initrd', join(guestPath(guest), 'initrd')],
    ['-append', kernelOptions.join(' ')],
    // The host keeps its power, so it need not sync.
    ['-drive', 'file=disk,format=raw,if=virtio,cache=unsafe'],
    ['-drive', 'file=files.tar,format=raw,if=virtio,readonly=on'],
    ['-chardev', 'file,id=console,path=console.log,append=on', '-serial', 'chardev:console'],
    ['-chardev', 'stdio,id=agent', '-device', 'virtio-serial'],
    ['-device', 'virtserialport,chardev=agent,name=agent'],
  ].flat();
}
