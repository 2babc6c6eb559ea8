import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runProgramOk, track } from '../child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../paths.ts';

/** Runs a script of bash, in which all commands must succeed, and returns its standard output. */
export type RootShell = (script: string) => Promise<string>;

/**
 * Starts a copy of this machine with its own files, processes and network, which ends with the
 * test. Needs the peer `overlay-root`.
 *
 * @param shared a folder that the copy can read as /mnt
 */
export async function startOverlayRoot(t: TestContext, shared: string): Promise<RootShell> {
  const folder = temporaryDirectory('overlay');
  const program = join(repositoryRoot, 'tests/release/testdata/overlay-root.sh');
  const namespaces = ['--mount', '--net', '--pid', '--kill-child'];
  const init = track(
    spawn('unshare', [...namespaces, 'bash', program, folder, shared], {
      stdio: ['pipe', 'pipe', 'inherit'],
    }),
  );
  const closed = new Promise((resolve) => init.once('close', resolve));
  t.after(() => {
    init.stdin.end();
    return closed;
  });
  await new Promise((resolve, reject) => {
    init.stdout.once('data', resolve);
    init.once('close', () => reject(new Error('Cannot mount the overlay: see the error above')));
  });
  const target = [`--target=${init.pid}`, `--pid=/proc/${init.pid}/ns/pid_for_children`];
  // This path exists only in the namespace, so no script can run on the machine itself.
  const chroot = ['chroot', join(folder, 'root')];
  const env = ['env', '-i', 'PATH=/usr/sbin:/usr/bin:/sbin:/bin', 'DEBIAN_FRONTEND=noninteractive'];
  const enter = [...target, '--mount', '--net', ...chroot, ...env];
  return async (script) =>
    (await runProgramOk('nsenter', [...enter, 'bash', '-ec', script])).stdout.trim();
}
