import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { SessionEnd } from '../channel/notices.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { SessionDirectory } from './session-directory.ts';

/**
 * Collects the ended sessions of the ensemble. Every member records each end, but only the one that
 * had the last connection knows the client, and how that connection ended.
 */
export class EndedSessions {
  readonly #directory: SessionDirectory;
  readonly #others: OtherMembers;
  readonly #runs = new SharedRuns(() => this.#collect());

  constructor(directory: SessionDirectory, others: OtherMembers) {
    this.#directory = directory;
    this.#others = others;
  }

  /** Returns the best record of each end, by id. It is not older than the call. */
  list(): Promise<ReadonlyMap<string, SessionEnd>> {
    return this.#runs.next();
  }

  async #collect(): Promise<ReadonlyMap<string, SessionEnd>> {
    const ends = new Map(await this.#directory.ended());
    const answers = this.#others.places.map(async ({ id }) => {
      const result = await this.#others.ask(id, 'ends');
      const theirs = typeof result === 'string' ? [] : result.answer;
      return theirs.map((end) => ({ ...end, witnessId: String(id) }));
    });
    for (const end of (await Promise.all(answers)).flat()) {
      const known = ends.get(end.id) ?? end;
      const best = closenessOf(end) > closenessOf(known) ? end : known;
      ends.set(end.id, { ...best, operator: known.operator ?? end.operator });
    }
    const newest = [...ends].sort(([, a], [, b]) => a.endedAtMs - b.endedAtMs);
    return new Map(newest.slice(-adminLimits.endedSessionsMax));
  }
}

/** The later a member had a connection of the session, the more it knows. */
function closenessOf({ wasConnected, disconnection }: SessionEnd): number {
  return wasConnected ? Infinity : (disconnection?.atMs ?? 0);
}
