import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isRunByNpx } from '../../base/daemon.ts';

/** A running process. */
interface ProcessInfo {
  readonly parentPid: number;
  /** The command with its arguments. */
  readonly command: string;
}

/** Processes to search for npx: there may be a shell between npx and this process. */
const ancestorsMax = 3;

/**
 * Finds the process that started npx, when npx started this process. npx does not exit with its own
 * parent, so the parent of this process is not enough to watch.
 *
 * @returns null when npx did not start this process, or its parent cannot be found
 */
export function findNpxParent(): number | null {
  if (!isRunByNpx()) return null;
  let pid = process.ppid;
  for (let count = 0; count < ancestorsMax && pid > 1; count++) {
    const ancestor = readProcess(pid);
    if (ancestor === null) return null;
    const isNpx = /^(npm|npx) |\/(npm|npx)(-cli[.]js)? /.test(`${ancestor.command} `);
    if (isNpx) return ancestor.parentPid > 1 ? ancestor.parentPid : null;
    pid = ancestor.parentPid;
  }
  return null;
}

function readProcess(pid: number): ProcessInfo | null {
  try {
    return process.platform === 'linux' ? readProc(pid) : readPs(pid);
  } catch {
    // The process has exited, or `ps` is not installed.
    return null;
  }
}

function readProc(pid: number): ProcessInfo {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name in parentheses may contain any character. State and parent follow it.
  const [, parentPid] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  return { parentPid: Number(parentPid), command };
}

function readPs(pid: number): ProcessInfo {
  const text = execFileSync('ps', ['-o', 'ppid=,args=', '-p', String(pid)], { encoding: 'utf8' });
  const [, parentPid, command = ''] = /^\s*(\d+)\s+(.*)/.exec(text) ?? [];
  return { parentPid: Number(parentPid), command: command.trim() };
}
