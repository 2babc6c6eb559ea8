import { runProgram } from '../support/child-processes.ts';
import { porcupinePath } from '../support/paths.ts';
import { hasPeer } from '../support/peers.ts';
import { checkHistory, eachLine } from './check-history.ts';
import { checkLock } from './check-lock.ts';
import type { HolderEntry } from './lock-holders.ts';

/**
 * Runs all checks on a history, also after one has failed, and prints a line for each.
 *
 * @param logEvent receives the progress messages of the simulator's checkers
 * @returns whether all have passed
 */
export async function checkRun(path: string, logEvent?: (text: string) => void): Promise<boolean> {
  const checks = {
    checkers: async () => {
      const report = await checkHistory(path, logEvent);
      const names = [
        'replies',
        'events',
        'transactions',
        'sessions',
        'connections',
        'epochs',
      ] as const;
      const counts = names.map((name) => `${report[name]} ${name}`).join(', ');
      return report.isWhole ? counts : `${counts}; the history has no end`;
    },
    Porcupine: async () => (hasPeer('porcupine') ? checkRegisters(path) : 'skipped: not installed'),
    lock: async () => {
      const entries: HolderEntry[] = [];
      let hasHolders = false;
      await eachLine(path, (entry: object) => {
        if ('holder' in entry) entries.push(entry as HolderEntry);
        hasHolders ||= 'holdersStart' in entry;
      });
      return hasHolders ? checkLock(entries) : 'skipped: the run had no kazoo and Curator';
    },
  };
  let isWell = true;
  for (const [name, check] of Object.entries(checks)) {
    try {
      console.log(`${name}: ${await check()}`);
    } catch (error) {
      console.error(`${name} FAILED: ${error instanceof Error ? error.message : String(error)}`);
      isWell = false;
    }
  }
  return isWell;
}

/**
 * Lets Porcupine check the operations of `Registers`.
 *
 * @returns a summary
 * @throws Error unless they are linearizable
 */
export async function checkRegisters(path: string): Promise<string> {
  const { code, signal, stdout, stderr } = await runProgram(porcupinePath, [path], {
    timeoutMs: 600_000,
  });
  if (code !== 0) throw new Error(stderr.trim() || `It has ended with ${signal ?? code}`);
  return stdout.trim();
}
