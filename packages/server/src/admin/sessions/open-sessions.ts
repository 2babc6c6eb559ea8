import type { Session, UnlistedMember } from '@meerkat/api';
import { askMember } from '../../members/ask-member.ts';
import { type MemberPlace, memberPlaces } from '../../members/member-places.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { MemberFacts } from '../base/sample.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { SampledSession } from './answers.ts';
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
 * its own connections, so the other members are asked with `cons`.
 */
export class OpenSessions {
  readonly #main: MainThread;
  readonly #directory: SessionDirectory;
  readonly #facts: () => MemberFacts;
  readonly #rates = new RequestRates();
  readonly #runs = new SharedRuns(() => this.#collect());

  constructor(main: MainThread, directory: SessionDirectory, facts: () => MemberFacts) {
    this.#main = main;
    this.#directory = directory;
    this.#facts = facts;
  }

  /** Returns a list that is not older than the call. Concurrent callers share one. */
  list(): Promise<EnsembleSessions> {
    return this.#runs.next();
  }

  async #collect(): Promise<EnsembleSessions> {
    const { hasSecurePort, hasLocalSessions } = await this.#main.ask('sessionSettings');
    const known = await this.#ownSamples();
    const facts = this.#facts();
    const others = memberPlaces(facts).filter(({ id }) => id !== facts.id);
    const { listed, unlistedMembers } = await askForClients(others);
    for (const remote of listed) {
      const own = known.get(remote.id) ?? (hasLocalSessions ? localSession : undefined);
      if (own === undefined || !isLater(remote, own)) continue;
      const silentMs = own.connectedAtMs === null ? own.silentMs : null;
      const session = { ...own, ...remote, silentMs, watches: null };
      known.set(session.id, session);
      this.#directory.remember(session.id, session);
    }
    const hasUnlistedPorts = others.some(
      ({ secureClient }) => hasSecurePort || secureClient !== null,
    );
    const state = hasUnlistedPorts || unlistedMembers.length > 0 ? 'unknown' : 'disconnected';
    const samples = [...known.values()].map(
      (sample): SampledSession =>
        sample.state === 'connected'
          ? sample
          : { ...sample, ...this.#directory.recall(sample.id), state },
    );
    const sessions = this.#rates.update(samples, Date.now());
    return { sessions: new Map(sessions.map((session) => [session.id, session])), unlistedMembers };
  }

  async #ownSamples(): Promise<Map<string, SampledSession>> {
    const samples = new Map<string, SampledSession>();
    for await (const part of this.#main.parts('openSessions')) {
      for (const sample of part) samples.set(sample.id, sample);
      if (samples.size <= adminLimits.openSessionsMax) continue;
      const message = `Cannot list the sessions: there are more than ${adminLimits.openSessionsMax}.`;
      throw new ApiError('TOOLARGE', message, 'Use /commands/connections on each member.');
    }
    return samples;
  }
}

async function askForClients(members: readonly MemberPlace[]) {
  const bytesMax = adminLimits.consBytesMax / members.length;
  const answers = await Promise.all(
    members.map(async ({ id, name, client }) => {
      const member = { id: String(id), name };
      if (client === null) return { member, result: 'no-address' as const };
      const answer = await askMember(client, 'cons', { bytesMax });
      return { member, result: parseCons(answer?.text ?? '', member.id) };
    }),
  );
  const listed: ListedSession[] = answers.flatMap(({ result }) =>
    Array.isArray(result) ? result : [],
  );
  const unlistedMembers = answers.flatMap(({ member, result }): UnlistedMember[] =>
    Array.isArray(result) ? [] : [{ ...member, reason: result }],
  );
  return { listed, unlistedMembers };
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
