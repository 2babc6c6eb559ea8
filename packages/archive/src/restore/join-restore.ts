import { compressionOf, type LogSource } from '@meerkat/engine';
import { asZxid, counterOf, epochOf, formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { loadSnapshot } from '../source/load-snapshot.ts';
import type { SourceFile } from '../source/source.ts';
import { HighestNumbers } from './highest-numbers.ts';
import { LaterAccess } from './later-access.ts';
import { LaterHistory } from './later-history.ts';
import { memberLines, membersDifference } from './members.ts';
import type { RestoredSnapshot } from './plan-restore.ts';
import { epochTooEarly, requireLaterClock } from './refusals.ts';
import type { RestoreFacts } from './restored-line.ts';
import type { StoppedMember } from './stopped-member.ts';

/**
 * Checks that a further member can take the snapshot of the first one. Writes nothing.
 *
 * @param facts null for a file that was copied by hand
 * @throws ArchiveError when the member knows an epoch or a number that the snapshot would repeat,
 *   or a rule that it lacks
 */
export async function joinRestore(
  member: StoppedMember,
  file: SourceFile,
  facts: RestoreFacts | null,
  ignoreClock = false,
): Promise<RestoredSnapshot> {
  const epoch = epochOf(file.zxid);
  const database = member.newDatabase();
  const loaded = await loadSnapshot(file, database.target);
  const isStart = epoch > 0 && counterOf(file.zxid) === 0 && loaded.coveredZxid === file.zxid;
  if (!isStart || loaded.sessionCount > 0) {
    throw new ArchiveError(
      `${file.path} is not the result of a restore. Copy the file that the first member has named, and keep its name.`,
    );
  }
  const difference = membersDifference(member.config, memberLines(database.tree));
  if (difference !== null) {
    throw new ArchiveError(
      `Cannot join the restore: it has other members (${difference}). Use the server.N lines of the first member.`,
    );
  }
  const numbers = facts === null || facts.exact ? null : new HighestNumbers(database.tree);
  const targetZxid = facts?.targetZxid ?? file.zxid;
  const access = facts && new LaterAccess({ zxid: targetZxid, timeMs: 0 });
  const own = new LaterHistory(targetZxid, numbers, access);
  for (const source of member.histories()) await own.readLogs(source);
  const knownEpoch = Math.max(member.acceptedEpoch(), epochOf(asZxid(own.highestZxid)));
  if (knownEpoch > epoch || own.highestZxid > file.zxid) throw epochTooEarly(epoch, knownEpoch);
  const path = numbers?.findRepetition() ?? null;
  if (path !== null) {
    throw new ArchiveError(
      `Cannot join the restore: this member has changes of ${path} that the first one lacks, so ` +
        `numbers would repeat. Begin again on this member, with --at ${formatZxid(targetZxid)}.`,
    );
  }
  if (
    access?.hasRuleBeyond(database.tree, { zxid: facts?.lastZxid, timeMs: facts?.lastTimeMs ?? 0 })
  ) {
    throw new ArchiveError(
      'Cannot join the restore: this member has rules that the first one lacks, so a removed user ' +
        `could get in. Begin again on this member, with --at ${formatZxid(targetZxid)}.`,
    );
  }
  const lastTimeMs = Math.max(facts?.lastTimeMs ?? 0, own.last?.timeMs ?? 0);
  if (!ignoreClock) requireLaterClock(member.ports.clock.wallMs(), lastTimeMs);
  const content = await file.open();
  return {
    epoch,
    znodeCount: loaded.nodeCount,
    sizeBytes: loaded.bytes,
    snapshot: () => chunksOf(content, file),
  };
}

function* chunksOf(content: LogSource, { path, name }: SourceFile): Generator<Uint8Array> {
  const file = content.openForReading(path, compressionOf(name));
  try {
    for (;;) {
      const chunk = new Uint8Array(262_144);
      const count = file.read(chunk, 0, chunk.length);
      if (count === 0) return;
      yield chunk.subarray(0, count);
    }
  } finally {
    file.close();
  }
}
