import type { DiskOperation, SeededRandom, SimulatedDisk } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { anyUp, type Fault, healLater } from './fault.ts';
import { misdirectWrite, newestOf, usedBytes } from './misdirected-writes.ts';

/** Faults of disks. */
export const diskFaults: Readonly<Record<string, Fault>> = {
  'failing sync': (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    host.logEvent(`the next sync of ${member.id} fails`);
    let isSpent = false;
    member.diskFault = ({ kind }) => {
      if (kind !== 'sync' || isSpent) return null;
      isSpent = true;
      return 'EIO';
    };
    return true;
  },
  'full disk': (host, random, isOver) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    host.logEvent(`the disk of ${member.id} is full`);
    member.diskFault = fullDisk;
    healLater(host, random, isOver, () => {
      member.diskFault = () => null;
    });
    return true;
  },
  'slow disk': (host, random, isOver) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    const ms = random.percent(50) ? 50 + random.below(500) : random.below(3 * host.tickTimeMs);
    host.logEvent(`every operation on the disk of ${member.id} takes ${ms} ms longer`);
    member.diskDelayMs = ms;
    healLater(host, random, isOver, () => {
      member.diskDelayMs = 0;
    });
    return true;
  },
  'flipped bits': (host, random) => {
    const member = host.members[random.below(host.members.length)];
    if (member === undefined) return false;
    return host.loseDisk(member, ({ disk, config }) => {
      const directory = anyDirectory(member, random);
      const files = filesWithBytes(disk, directory);
      const any = files[random.below(Math.max(1, files.length))];
      // Recovery starts with these files, so damage to them matters most.
      const name = random.percent(50) ? (newest(files, 'snapshot.') ?? any) : any;
      if (name === undefined) return;
      const path = `${directory}/${name}`;
      const content = disk.contentOf(path);
      const isNewestLog = name.startsWith('log.') && name === newest(files, 'log.');
      const tearBytes = config.limits.logGroupBytesMax + 1024;
      const position = random.below(content.length);
      // Damage near the last write looks like an incomplete write after a crash. Recovery cannot
      // distinguish the two.
      if (isNewestLog && position > usedBytes(content) - tearBytes) return;
      const flipped = (content[position] as number) ^ (1 << random.below(8));
      // A changed digit yields another valid epoch, which cannot be detected.
      if (name.endsWith('Epoch') && flipped >= 0x30 && flipped <= 0x39) return;
      disk.corrupt(path, position, flipped);
      host.logEvent(`a bit of ${name} of ${member.id} is flipped, at ${position}`);
    });
  },
  'misdirected write': (host, random) => {
    const member = host.members[random.below(host.members.length)];
    if (member === undefined) return false;
    return host.loseDisk(member, ({ disk, config }) => {
      const directory = anyDirectory(member, random);
      const files = filesWithBytes(disk, directory);
      const tearBytes = config.limits.logGroupBytesMax + 1024;
      const what = misdirectWrite(disk, directory, files, tearBytes, random);
      if (what !== null) host.logEvent(`on the disk of ${member.id} ${what}`);
    });
  },
  'lost disk': (host, random) => {
    const member = host.members[random.below(host.members.length)];
    if (member === undefined) return false;
    return host.loseDisk(member, () => {
      member.wipe();
      host.logEvent(`the disk of ${member.id} is replaced by an empty one`);
    });
  },
};

/**
 * A member's `diskFault` while its disk is full: nothing can be written, and everything can be read
 * and removed.
 */
export function fullDisk({ kind }: DiskOperation): string | null {
  return kind === 'write' || kind === 'create' || kind === 'replace' ? 'ENOSPC' : null;
}

/** Picks one of a member's data directories. */
function anyDirectory(
  { snapshotDirectory, logDirectory }: EnsembleMember,
  random: SeededRandom,
): string {
  if (snapshotDirectory === logDirectory) return logDirectory;
  return random.percent(50) ? snapshotDirectory : logDirectory;
}

function newest(files: readonly string[], kind: 'log.' | 'snapshot.'): string | undefined {
  return newestOf(files.filter((name) => name.startsWith(kind)));
}

function filesWithBytes(disk: SimulatedDisk, directory: string): string[] {
  return disk.list(directory).filter((name) => disk.sizeBytes(`${directory}/${name}`) > 0);
}
