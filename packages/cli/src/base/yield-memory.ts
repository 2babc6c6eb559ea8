import { writeFile } from 'node:fs/promises';

/**
 * Has Linux choose a process before the server when memory runs out. Needs no privilege. In a
 * cgroup with `memory.oom.group`, as in Kubernetes, the server is killed with it.
 */
export async function yieldMemory(pid: number, score: number): Promise<void> {
  await writeFile(`/proc/${pid}/oom_score_adj`, String(score)).catch(() => {});
}
