import type { Session, UnlistedMember } from '@meerkat/api';
import { askMember } from '../../members/ask-member.ts';
import type { MemberPlace } from '../../members/member-places.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { SampledSession } from '../inquiries/questions.ts';
import { type ListedSession, parseCons } from './cons-answer.ts';
import { RequestRates } from './request-rates.ts';
import type { SessionDirectory } from './session-directory.ts';

/** The open sessions of an ensemble, by id. */
export interface EnsembleSessions {
  readonly sessions: ReadonlyMap<string, Session>;
  readonly unlistedMembers: UnlistedMember[];
}

/**
 * Lists the open sessions of the ensemble. Every member knows their ids and ephemerals, but only
 * its own connections, so the other members are asked.
 */
export class OpenSessions {
  readonly #main: MainThread;
  readonly #directory: SessionDirectory;
  readonly #others: OtherMembers;
  readonly #rates = new RequestRates();
  readonly #runs = new SharedRuns(() => this.#collect());

  constructor(main: MainThread, directory: SessionDirectory, others: OtherMembers) {
    this.#main = main;
    this.#directory = directory;
    this.#others = others;
  }

  /** Returns a list that is not older than the call. Concurrent callers share one. */
  list(): Promise<EnsembleSessions> {
    return this.#runs.next();
  }

  /** Returns the sessions of `list`; null if they are too many for one. */
  async listIfFew(): Promise<Session[] | null> {
    try {
      return [...(await this.list()).sessions.values()];
    } catch (error) {
      if (error instanceof ApiError && error.code === 'TOOLARGE') return null;
      throw error;
    }
  }

  async #collect(): Promise<EnsembleSessions> {
    const { hasSecurePort, hasLocalSessions } = await this.#main.ask('sessionSettings');
    const known = await ownSessions(this.#main);
    const { places } = this.#others;
    const bytesMax = adminLimits.consBytesMax / places.length;
    const lists = await Promise.all(
      places.map((place) => this.#clientsOf(place, hasSecurePort, bytesMax)),
    );
    for (const remote of lists.flatMap(({ listed }) => listed)) {
      const own = known.get(remote.id) ?? (hasLocalSessions ? localSession : undefined);
      if (own === undefined || !isLater(remote, own)) continue;
      if (remote.state !== 'connected') {
        // Its client has left that member, which may not have been its last one.
        if (this.#directory.recall(remote.id) === null)
          this.#directory.remember(remote.id, { users: [], ...remote });
        continue;
      }
      const silentMs = own.connectedAtMs === null ? own.silentMs : null;
      const session = { ...own, silentMs, watches: null, ...remote };
      known.set(session.id, session);
      this.#directory.remember(session.id, session);
    }
    const state = lists.every(({ isComplete }) => isComplete) ? 'disconnected' : 'unknown';
    const samples = [...known.values()].map(
      (sample): SampledSession =>
        sample.state === 'connected'
          ? sample
          : { ...sample, ...this.#directory.recall(sample.id), state },
    );
    const sessions = this.#rates.update(samples, Date.now());
    return {
      sessions: new Map(sessions.map((session) => [session.id, session])),
      unlistedMembers: lists.flatMap(({ unlisted }) => unlisted ?? []),
    };
  }

  /** A member that takes no inquiry is asked with `cons`, which lacks its clients with TLS. */
  async #clientsOf(place: MemberPlace, hasSecurePort: boolean, bytesMax: number): Promise<Clients> {
    const { id, name, client, secureClient } = place;
    const unlisted = (reason: UnlistedMember['reason']): Clients => {
      return { listed: [], isComplete: false, unlisted: { id: String(id), name, reason } };
    };
    const result = await this.#others.ask(id, 'sessions');
    if (typeof result !== 'string') return { listed: result.answer, isComplete: true };
    if (result === 'unreachable') return unlisted('no-answer');
    if (client === null) return unlisted('no-address');
    const listed = parseCons((await askMember(client, 'cons', { bytesMax }))?.text ?? '', `${id}`);
    if (typeof listed === 'string') return unlisted(listed);
    return { listed, isComplete: !hasSecurePort && secureClient === null };
  }
}

/** Returns the sessions as this member knows them, by id. */
export async function ownSessions(main: MainThread): Promise<Map<string, SampledSession>> {
  const samples = new Map<string, SampledSession>();
  for await (const part of main.parts('openSessions')) {
    for (const sample of part) samples.set(sample.id, sample);
    if (samples.size <= adminLimits.openSessionsMax) continue;
    const message = `Cannot list the sessions: there are more than ${adminLimits.openSessionsMax}.`;
    throw new ApiError('TOOLARGE', message, 'Use /commands/connections on each member.');
  }
  return samples;
}

/** The clients of another member. */
interface Clients {
  readonly listed: readonly ListedSession[];
  readonly isComplete: boolean;
  readonly unlisted?: UnlistedMember;
}

/** A member can still have the old connection of a client that has moved to another one. */
function isLater(
  remote: ListedSession,
  { connectedAtMs }: { connectedAtMs: number | null },
): boolean {
  return connectedAtMs === null || (remote.connectedAtMs ?? 0) > connectedAtMs;
}

/** The local session of another member is not in this member's table. */
const localSession = { users: [], silentMs: null, ephemerals: 0, connectedAtMs: null };
