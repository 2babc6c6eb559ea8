import {
  checkDataDirectories,
  type Disk,
  dataDirectoriesOf,
  makeDataDirectories,
  type RecoveryOptions,
  type RecoveryReport,
  type RecoveryState,
  readHistory,
  repairFiles,
} from '@meerkat/engine';

/** Recovers snapshots and logs without any of Meerkat's own files, as ZooKeeper does. */
export function recover(
  disk: Disk,
  options: RecoveryOptions & { readonly datadirAutocreate?: boolean },
  state: RecoveryState,
): RecoveryReport {
  const directories = dataDirectoriesOf(options);
  checkDataDirectories(disk, directories, options.datadirAutocreate ?? true);
  makeDataDirectories(disk, directories);
  const report = readHistory(disk, options, state);
  repairFiles(disk, options, report, state.source, new Set(report.files));
  return report;
}
