// Reads the processor time of a tree of processes from /proc.
import { readdirSync, readFileSync } from 'node:fs';
import { processorMs } from './servers.mjs';

/**
 * Returns the processor time of a process and its running descendants, and the part of it that
 * Java's compilers have used. Both are 0 without /proc.
 * @param {number | string | undefined} pid
 * @returns {{ allMs: number, compilersMs: number }}
 */
export function timesOf(pid) {
  const times = { allMs: 0, compilersMs: 0 };
  unlessEnded(() => {
    times.allMs = processorMs(`/proc/${pid}/stat`);
    for (const id of readdirSync(`/proc/${pid}/task`)) {
      const task = `/proc/${pid}/task/${id}`;
      unlessEnded(() => {
        if (/^C\d Compiler/.test(readFileSync(`${task}/comm`, 'latin1')))
          times.compilersMs += processorMs(`${task}/stat`);
        for (const child of readFileSync(`${task}/children`, 'latin1').match(/\d+/g) ?? []) {
          const { allMs, compilersMs } = timesOf(child);
          times.allMs += allMs;
          times.compilersMs += compilersMs;
        }
      });
    }
  });
  return times;
}

/** @param {() => void} read reads the files of a process or thread, which may just have ended */
function unlessEnded(read) {
  try {
    read();
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code !== 'ENOENT' && code !== 'ESRCH') throw error;
  }
}
