// Decides when a test file runs, and with which others it shares a process.
import {
  dividedFiles,
  filesIn,
  isInGate,
  processFolders,
  quickProcessFiles,
  slowFiles,
} from './levels.mjs';

export interface PhaseOptions {
  /**
   * The number of files with servers that run at once. Default: 3 in the gate, whose tests wait
   * for a quarter of their time, otherwise 1.
   */
  readonly concurrency?: number | undefined;
  /** Gives each file a process, so that a late error fails its own file. */
  readonly isIsolated?: boolean;
}

export interface Phase {
  /** The files of a group share a process. */
  readonly groups: string[][];
  /** The number of processes that run at once. */
  readonly concurrency: number;
}

/** The longest files begin first, so that no core is idle at the end. */
export const longFiles: readonly string[] = [
  ...dividedFiles,
  ...quickProcessFiles,
  ...slowFiles,
  ...filesIn('tests/process', [
    'security/init-commands',
    'admin/undo',
    'archive/worst-night',
    'differential',
    'wrong-disks',
    'throw-away',
  ]),
  ...filesIn('tests/soak', [
    'journey/production',
    'ensembles/ensemble-recovery',
    'ensembles/rolling-replacement',
    'archive/backup',
    'archive/wrong-trees',
    'server/odd-requests',
  ]),
];

/**
 * Divides test files into phases, which run one after the other, so that no simulation takes the
 * processor from a real server.
 */
export function planPhases(sources: readonly string[], options: PhaseOptions = {}): Phase[] {
  const rankOf = (source: string): number =>
    longFiles.includes(source) ? longFiles.indexOf(source) : longFiles.length;
  const ordered = sources.toSorted((a, b) => rankOf(a) - rankOf(b));
  const phase = (name: ReturnType<typeof phaseOf>, concurrency: number): Phase => {
    const files = ordered.filter((source) => phaseOf(source) === name);
    const groups = options.isIsolated ? files.map((file) => [file]) : groupsOf(files, concurrency);
    return { groups, concurrency };
  };
  return [
    phase('simulated', 2),
    phase('processes', options.concurrency ?? 3),
    phase('long', options.concurrency ?? 1),
  ].filter(({ groups }) => groups.length > 0);
}

function phaseOf(source: string): 'simulated' | 'processes' | 'long' {
  if (!isInGate(source)) return 'long';
  return processFolders.some((folder) => source.startsWith(folder)) ? 'processes' : 'simulated';
}

/**
 * The files of a package share a process, because loading the same code for each file takes longer
 * than most tests. Each other file has a process of its own.
 */
function groupsOf(files: readonly string[], concurrency: number): string[][] {
  const byGroup = Map.groupBy(files, (source, index) => {
    const [folder = source] = /^packages\/\w+/.exec(source) ?? [];
    // The simulator takes longer than all other packages together, so each core gets a share.
    return folder === 'packages/simulator' ? index % concurrency : folder;
  });
  return [...byGroup.values()];
}
