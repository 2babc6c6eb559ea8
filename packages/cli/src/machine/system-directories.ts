/** The places in which a directory of the service could make root or another user run its files. */
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { launcherFile } from '../base/invocation.ts';
import { isInside, realPathOf } from './service.ts';

const directories = [
  ...'bin boot dev etc home lib lib32 lib64 libx32 proc root run sbin snap sys usr'.split(' '),
  ...'cache run spool www'.split(' ').map((name) => `var/${name}`),
  ...'apt cloud containerd containers dkms docker dpkg kubelet polkit-1 rpm snapd systemd'
    .split(' ')
    .map((name) => `var/lib/${name}`),
].map((name) => `/${name}`);

/**
 * Whether a path leads into the files of the system, of Node.js or Meerkat, or into a home.
 *
 * @param uid the user whose own home does not count, unless it is below /home
 */
export function isSystemPath(path: string, uid: number): boolean {
  const real = realPathOf(path);
  // Node.js looks for modules in each directory above a program.
  if (real.split('/').includes('node_modules')) return true;
  const programs = [process.execPath, launcherFile ?? process.execPath].map(installationOf);
  return [...directories, ...programs, ...homesBeside(uid)]
    .map(realPathOf)
    .some((directory) => directory !== '/' && isInside(real, directory));
}

function installationOf(program: string): string {
  const directory = dirname(program);
  return basename(directory) === 'bin' ? dirname(directory) : directory;
}

/** The homes of the other local users who can log in. */
function homesBeside(uid: number): string[] {
  return readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'))
    .flatMap(([, , id, , , home, shell = '']) =>
      home && Number(id) !== uid && !/(nologin|false)$/.test(shell) ? home : [],
    );
}
