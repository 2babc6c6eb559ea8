import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { compilerArguments } from './java-programs.ts';
import { programsDirectory, repositoryRoot } from './paths.ts';
import { hasPeer, zooKeeperClassPath } from './peers.ts';

/**
 * The arguments of `java` that start ZooKeeper's server quickly, without the path of zoo.cfg.
 * Where a compiler is installed, the server runs in programs/WakefulServer.java, which keeps a
 * known race of version 3.8.0 from failing a test.
 */
export function javaServerArguments(heapMb = 256): string[] {
  const start = hasPeer('javac')
    ? [`${wakefulClasses()}:${zooKeeperClassPath}`, 'WakefulServer']
    : [zooKeeperClassPath, 'org.apache.zookeeper.server.quorum.QuorumPeerMain'];
  return [`-Xmx${heapMb}m`, '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', ...start];
}

/** Returns the folder with the compiled class. It is kept, because most test files need it. */
function wakefulClasses(): string {
  const source = readFileSync(join(programsDirectory, 'WakefulServer.java'));
  const hash = createHash('sha256').update(source).digest('hex').slice(0, 16);
  const classes = join(repositoryRoot, '.build', 'java', hash);
  const file = 'WakefulServer.class';
  if (existsSync(join(classes, file))) return classes;
  mkdirSync(classes, { recursive: true });
  // Another test process must not see half a file.
  const draft = mkdtempSync(join(classes, 'draft-'));
  execFileSync('javac', compilerArguments('WakefulServer', zooKeeperClassPath, draft));
  renameSync(join(draft, file), join(classes, file));
  rmSync(draft, { recursive: true });
  return classes;
}
