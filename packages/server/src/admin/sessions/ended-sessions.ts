import type { Client } from '@meerkat/api';
import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { Admin } from '../channel/admin.ts';
import type { SessionEnd } from '../channel/notices.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { SessionDirectory } from './session-directory.ts';

/**
 * Collects the ended sessions of the ensemble. Every member records each end, but only the one that
 * had the last connection knows the client, and how that connection ended.
 */
export class EndedSessions {
  readonly #admin: Admin;
  readonly #directory: SessionDirectory;
  readonly #others: OtherMembers;
  readonly #runs = new SharedRuns(() => this.#collect());

  constructor(admin: Admin, directory: SessionDirectory, others: OtherMembers) {
    this.#admin = admin;
    this.#directory = directory;
    this.#others = others;
  }

  /** Returns the best record of each end, by id. It is not older than the call. */
  list(): Promise<ReadonlyMap<string, SessionEnd>> {
    return this.#runs.next();
  }

  async #collect(): Promise<ReadonlyMap<string, SessionEnd>> {
    const own = [...(await this.#directory.ended()).values()];
    const answers = this.#others.places.map(async ({ id }) => {
      const result = await this.#others.ask(id, 'ends');
      const theirs = typeof result === 'string' ? [] : result.answer;
      return theirs.map((end) => ({ ...end, witnessId: String(id) }));
    });
    const [starts, theirs] = await Promise.all([this.#starts(), Promise.all(answers)]);
    const records = new Map<string, Records>();
    for (const end of [own, ...theirs].flat()) {
      const known = records.get(end.id);
      records.set(end.id, known === undefined ? [end] : [...known, end]);
    }
    const ownId = String(this.#admin.settings.serverId);
    const ends = Array.from(records.values(), (each) => joinRecords(each, starts, ownId));
    const newest = ends.sort((a, b) => a.endedAtMs - b.endedAtMs);
    const kept = newest.slice(-adminLimits.endedSessionsMax);
    const clients = await this.#forgottenClients(kept, ownId);
    return new Map(kept.map((end) => [end.id, { ...end, ...clients.get(end.id) }]));
  }

  /** A member that has restarted after an end has lost its record, but has the client in a file. */
  async #forgottenClients(
    ends: readonly SessionEnd[],
    ownId: string,
  ): Promise<Map<string, Client>> {
    const forgotten = ends.filter((end) => end.address === null && end.memberStartedAtMs);
    const byMember = Map.groupBy(forgotten, ({ memberId }) => memberId ?? ownId);
    const answers = Array.from(byMember, async ([memberId, own]) => {
      const ids = own.slice(-adminLimits.askedAuthorsMax).map(({ id }) => id);
      if (memberId === ownId) return [...(await this.#directory.findFormer(ids))];
      const result = await this.#others.ask(Number(memberId), 'clients', ids);
      return typeof result === 'string' ? [] : result.answer;
    });
    return new Map((await Promise.all(answers)).flat());
  }

  async #starts(): Promise<Starts> {
    const { main, settings } = this.#admin;
    const ownMs = Math.round(Date.now() - (await main.ask('uptimeMs')));
    const starts = new Map([null, String(settings.serverId)].map((id) => [id, ownMs]));
    const answers = this.#others.places.map(async ({ id }) => {
      const result = await this.#others.ask(id, 'uptimeMs');
      if (typeof result !== 'string')
        starts.set(String(id), Math.round(Date.now() - result.answer));
    });
    await Promise.all(answers);
    return starts;
  }
}

/** The records that the members have of one end. */
type Records = readonly [SessionEnd, ...SessionEnd[]];

/** The times at which members have started, by their ids. Null is the id of a standalone server. */
type Starts = ReadonlyMap<string | null, number>;

/** Returns the record that knows most, with the facts that only others have. */
export function joinRecords(records: Records, starts: Starts, ownId: string): SessionEnd {
  const ownerId = records.find((end) => end.ownerId !== undefined)?.ownerId;
  // A connection from before a move to another member explains nothing.
  const latest = records.filter(({ memberId }) => memberId === (ownerId ?? memberId));
  const best = latest.reduce((known, end) => (closenessOf(end) > closenessOf(known) ? end : known));
  const sameMember = latest.filter(({ memberId }) => memberId === best.memberId);
  const { address, port, users } = [best, ...latest].find((end) => end.address !== null) ?? best;
  const operator = records.find((end) => end.operator !== null)?.operator ?? null;
  const startedAtMs = starts.get(best.memberId) ?? -Infinity;
  const silentSinceMs = best.endedAtMs - (best.silentMs ?? best.timeoutMs);
  // A member that has seen the end, but no connection, has started after the last one.
  const hasSeenEnd = records.some(
    ({ witnessId = ownId }) => witnessId === (best.memberId ?? ownId),
  );
  const hasLostEvidence =
    best.endedBy === 'timeout' &&
    !best.wasConnected &&
    best.disconnection === null &&
    startedAtMs > silentSinceMs - (hasSeenEnd ? adminLimits.startBeforeSilenceMs : 0);
  return {
    ...best,
    address,
    port,
    users,
    operator,
    ...(sameMember.some((end) => end.wasMemberAway) && { wasMemberAway: true }),
    ...(hasLostEvidence && { memberStartedAtMs: startedAtMs }),
  };
}

/**
 * The later a member had a connection of the session, the more it knows. Among those without one,
 * the leader knows most: it has measured the silence.
 */
function closenessOf({ wasConnected, disconnection, silentMs }: SessionEnd): number {
  return wasConnected ? Infinity : (disconnection?.atMs ?? Number(silentMs !== null));
}
