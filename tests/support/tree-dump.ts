import { runJava } from './java-programs.ts';

/** Options of TreeDump.java. */
export interface TreeDumpOptions {
  /**
   * JVM properties. zookeeper.digest.enabled must have the same value as when the directory was
   * written.
   */
  readonly systemProperties?: Readonly<Record<string, string | number>>;
  /** Whether to add a line for the header of each transaction. */
  readonly withTransactions?: boolean;
}

/**
 * Reads a data directory (the parent of version-2) with ZooKeeper's own classes and returns its
 * content as sorted text. This may write to the directory: an empty one gets a snapshot.0.
 */
export async function dumpTree(
  dataDirectory: string,
  options: TreeDumpOptions = {},
): Promise<string> {
  const args = [...(options.withTransactions === true ? ['--txns'] : []), dataDirectory];
  const result = await runJava('TreeDump', args, {
    systemProperties: options.systemProperties ?? {},
  });
  return result.stdout;
}
