import { memoryLimits } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { type ArchiverJob, spawnOwnExecutable } from '@meerkat/server/members';
import { SecondTree } from '@meerkat/server/offline';
import { endsWithParent } from '../../base/daemon.ts';
import { launcherArguments } from '../../base/invocation.ts';
import { archiverLimits } from '../../base/limits.ts';
import { yieldMemory } from '../../base/yield-memory.ts';

/**
 * Runs `meerkat backup drill` in a process of its own, so that the archiver continues meanwhile,
 * and the memory is free afterwards.
 *
 * @returns the reason of its failure; null if it has passed
 */
export function runDrillProcess(job: ArchiverJob, signal: AbortSignal): Promise<string | null> {
  const member = job.hasDigests ? [] : ['--member', job.place];
  const args = ['backup', 'drill', '--store', job.store, ...member];
  return new Promise<string | null>((resolve, reject) => {
    const child = spawnOwnExecutable([...launcherArguments, ...args], {
      env: { ...process.env, MEERKAT_KEY_FILE: job.keyFile ?? '', ...endsWithParent },
      stdio: ['ignore', 'ignore', 'pipe'],
      timeout: archiverLimits.drillMsMax,
      killSignal: 'SIGKILL',
      windowsHide: true,
      signal,
    });
    if (child.pid !== undefined) void yieldMemory(child.pid, 1000);
    let output = '';
    child.stderr?.on('data', (chunk) => {
      output = `${output}${chunk}`.slice(0, archiverLimits.drillProblemLengthMax);
    });
    child.on('error', reject);
    child.on('close', (code, ending) => {
      if (code === 0) return resolve(null);
      const killed = `The restore test was ended by ${ending}. It needs as much free memory as the server.`;
      resolve(
        ending === null ? output.trim() || `The restore test has exited with ${code}.` : killed,
      );
    });
  }).catch((error: unknown) => `Cannot run the restore test: ${errorText(error)}.`);
}

/** Returns the reason why a drill of that much data does not fit beside the server, or null. */
export function memoryProblem(dataBytes: number): string | null {
  const shortage = new SecondTree().shortage(dataBytes + 2 * memoryLimits.idleBytes);
  return shortage && `No member has run the restore test, because ${shortage}. ${memoryRemedy}`;
}

export const memoryRemedy: string =
  'Add memory, or set backup.drillInterval=never and run `meerkat backup drill` and `meerkat backup prune` on another machine.';
