import { formatLong } from '@meerkat/protocol';
import type { EnsembleMember, MemberWorld } from '@meerkat/simulator/browser';
import { type Departure, isDeepEqual } from '@meerkat/world';
import type { EventBody, MessageContent, RecordedEvent } from '../recording/events.ts';
import type { NodeName } from '../recording/names.ts';
import type { LinkState, SessionState, Watch } from '../recording/states.ts';
import { MemberRecorder } from './member-recorder.ts';
import { summarise, Traffic } from './traffic.ts';
import { Transactions } from './transactions.ts';

/**
 * Records the messages, transactions, members, trees, links and sessions of a simulated ensemble.
 * It only reads, so the ensemble runs as it does without a recorder. Its memory grows with the
 * number of events, which the caller limits.
 */
export class Recorder {
  /** Called for each new event. */
  onEvent: (event: RecordedEvent) => void = () => {};
  readonly #world: RecordedWorld;
  readonly #originMs: number;
  readonly #nodeOfHost: (host: string) => NodeName | null;
  readonly #events: RecordedEvent[] = [];
  /** By host. */
  readonly #members = new Map<string, MemberRecorder>();
  readonly #transactions = new Transactions((event) => this.add(event));
  readonly #traffic = new Traffic((host, vote) => this.#members.get(host)?.explain(vote) ?? null);
  /** The client of each session. */
  readonly #owners = new Map<string, NodeName>();
  readonly #watches = new Map<NodeName, readonly Watch[]>();
  #links: readonly LinkState[] = [];
  #sessions: readonly SessionState[] = [];
  #count = 0;

  constructor(world: RecordedWorld, { originMs = 0, nodeOfHost = nodeOn }: RecorderOptions = {}) {
    this.#world = world;
    this.#originMs = originMs;
    this.#nodeOfHost = nodeOfHost;
    world.fabric.onSent = (departure, bytes) => this.#onSent(departure, bytes);
  }

  /** The number of events so far, including the taken ones. */
  get count(): number {
    return this.#count;
  }

  /** Records an event at the current time. */
  add(body: EventBody): void {
    const event = { timeMs: this.#world.clock.monotonicMs() - this.#originMs, ...body };
    this.#events.push(event);
    this.#count++;
    this.onEvent(event);
  }

  /** Records the changes of state if an instant is over. Call it after each step of the clock. */
  sample(): void {
    const { clock } = this.#world;
    if (clock.nextDueMs !== clock.monotonicMs()) this.#sampleAll();
  }

  /** Returns the events since the last call, up to the current state. */
  take(): RecordedEvent[] {
    this.#sampleAll();
    return this.#events.splice(0);
  }

  /** The client that was granted a session; null if it is unknown. */
  ownerOf(sessionId: string): NodeName | null {
    return this.#owners.get(sessionId) ?? null;
  }

  /** The watches of a client's latest session that have not fired. */
  watchesOf(client: NodeName): readonly Watch[] {
    return this.#watches.get(client) ?? [];
  }

  #onSent(departure: Departure, bytes: Uint8Array): void {
    const from = this.#nodeOfHost(departure.from);
    const to = this.#nodeOfHost(departure.to);
    if (from === null || to === null) return;
    const messages = this.#traffic.decode(departure, bytes);
    // A step that shows a message also shows the state that has caused it.
    if (messages.some(({ channel }) => channel !== 'ping'))
      this.#members.get(departure.from)?.sample();
    const receiver = this.#members.get(departure.to);
    for (const message of messages) {
      if (receiver === undefined) this.#onSentToClient(to, message);
      else receiver.onMessage(message.type);
    }
    const arrivesMs = departure.arrivesMs - this.#originMs;
    const isBlocked = !this.#world.fabric.reaches(departure.from, departure.to);
    for (const message of summarise(messages))
      this.add({ kind: 'message', from, to, arrivesMs, isBlocked, ...message });
  }

  #onSentToClient(client: NodeName, message: MessageContent): void {
    const { sessionId } = message;
    const isNewSession = sessionId !== undefined && !this.#owners.has(sessionId);
    if (isNewSession) this.#owners.set(sessionId, client);
    this.#watches.set(client, isNewSession ? [] : watchesAfter(this.watchesOf(client), message));
  }

  #sampleAll(): void {
    this.#sampleMembers();
    const links = this.#readLinks();
    if (!isDeepEqual(links, this.#links)) this.add({ kind: 'links', links });
    this.#links = links;
    const sessions = this.#readSessions();
    if (!isDeepEqual(sessions, this.#sessions)) this.add({ kind: 'sessions', sessions });
    this.#sessions = sessions;
  }

  #sampleMembers(): void {
    const { members } = this.#world;
    for (const [host, { member }] of this.#members) {
      if (members.includes(member)) continue;
      this.#members.delete(host);
      this.add({ kind: 'memberRemoved', memberId: member.id });
    }
    for (const member of members) {
      const recorder =
        this.#members.get(member.host) ??
        new MemberRecorder(member, this.#transactions, (event) => this.add(event));
      this.#members.set(member.host, recorder);
      recorder.sample();
    }
  }

  #readLinks(): LinkState[] {
    const { fabric } = this.#world;
    return [...fabric.impaired].flatMap((direction) => {
      const [sender = '', receiver = ''] = direction.split('>');
      const [from, to] = [this.#nodeOfHost(sender), this.#nodeOfHost(receiver)];
      if (from === null || to === null) return [];
      const isCut = !fabric.reaches(sender, receiver);
      return { from, to, isCut, delayMs: isCut ? 0 : fabric.delayMs(sender, receiver) };
    });
  }

  #readSessions(): SessionState[] {
    const table = leaderAmong(this.#world.members)?.replica?.state.sessions;
    if (table === undefined)
      return this.#sessions.map((session) => ({ ...session, expiresMs: null }));
    const sessions = table.expiry.buckets().flatMap(([dueMs, bucket]) =>
      bucket.map(({ idHi, idLo, timeoutMs }) => {
        const id = formatLong(idHi, idLo);
        return { id, client: this.ownerOf(id), timeoutMs, expiresMs: dueMs - this.#originMs };
      }),
    );
    return sessions.sort((a, b) => (a.id < b.id ? -1 : 1));
  }
}

/** The parts of a world that a recorder reads. The list of members may change. */
export type RecordedWorld = Pick<MemberWorld, 'clock' | 'fabric' | 'members'>;

export interface RecorderOptions {
  /** The time of the clock that is recorded as 0. Default: 0. */
  readonly originMs?: number;
  /** The node on a host; null hides its messages. Default: `nodeOn`. */
  readonly nodeOfHost?: (host: string) => NodeName | null;
}

/** The name of the node on a host: `zk1` runs on `host1`, and a client has its host's name. */
export function nodeOn(host: string): NodeName {
  return host.replace(/^host(?=\d+$)/, 'zk');
}

/** The reverse of `nodeOn`. */
export function hostOf(node: NodeName): string {
  return node.replace(/^zk(?=\d+$)/, 'host');
}

/** The leader of the newest epoch. */
export function leaderAmong(members: readonly EnsembleMember[]): EnsembleMember | undefined {
  return members.filter(({ role }) => role === 'leading').sort((a, b) => b.epoch - a.epoch)[0];
}

/** The watches of a session after a member has sent it a message. */
function watchesAfter(watches: readonly Watch[], message: MessageContent): readonly Watch[] {
  const { path, watch: kind } = message;
  const ended = kind === undefined ? (message.removedWatches ?? firedBy[message.type]) : [kind];
  if (path === undefined || ended === undefined) return watches;
  const kept = watches.filter((watch) => watch.path !== path || !ended.includes(watch.kind));
  return kind === undefined ? kept : [...kept, { path, kind }];
}

const firedBy: Readonly<Record<string, readonly Watch['kind'][]>> = {
  NodeCreated: ['data', 'exist'],
  NodeDataChanged: ['data', 'exist'],
  NodeChildrenChanged: ['child'],
  NodeDeleted: ['data', 'exist', 'child'],
};
