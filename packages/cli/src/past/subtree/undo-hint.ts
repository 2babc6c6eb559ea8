import { setTimeout as delay } from 'node:timers/promises';
import { decodeTransaction, recordAt } from '@meerkat/archive';
import { type ChangeId, formatChangeId, formatSession, type Zxid } from '@meerkat/protocol';
import { commandLine } from '../../base/command-line.ts';
import { cliLimits } from '../../base/limits.ts';
import { findMemberFile } from '../../lookup/this-member.ts';
import { isStore } from '../open-repository.ts';
import { openSource } from '../open-source.ts';
import { defaultMaxBuffer, type WritingOptions } from './subtree-options.ts';

/**
 * Returns the command that takes a run back. It names a source only if that has the run: the source
 * of the run itself may be a single backup, an earlier timeline, or the files of another ensemble.
 * Without one, the command asks the members.
 */
export async function undoHint(
  change: ChangeId,
  sessionId: bigint,
  options: WritingOptions,
): Promise<string> {
  const { lastZxid } = change;
  let source: string | undefined;
  for (const place of new Set([options.source, findMemberFile()])) {
    if (source !== undefined || !place || isStore(place)) continue;
    // The run is written, so unreadable files are no reason to fail.
    if (await hasLogged(place, lastZxid, formatSession(sessionId)).catch(() => false))
      source = place;
  }
  return commandLine(['undo', formatChangeId(change)], {
    'max-buffer': options.maxBuffer !== defaultMaxBuffer && String(options.maxBuffer),
    journal: options.journal,
    'unverified-is-fine': options.unverifiedIsFine,
    source,
  });
}

/** A transaction is committed by a quorum, so the log of one member may get it a moment later. */
async function hasLogged(place: string, zxid: Zxid, session: string): Promise<boolean> {
  const source = await openSource(place);
  for (let pauseMs = 50; ; pauseMs *= 2) {
    const record = await recordAt(await source.logs(), zxid);
    if (record !== null) return decodeTransaction(record, 0, record.length).session === session;
    if (pauseMs > cliLimits.undoSourcePauseMsMax) return false;
    await delay(pauseMs);
  }
}
