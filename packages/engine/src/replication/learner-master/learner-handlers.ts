/**
 * All learner handlers of a leader or observer master. Packets for many learners are written once
 * per turn and copied to each of them in order with its own packets.
 */
import type { JuteWriter } from '@meerkat/protocol';
import type { NetworkAddress, PeerStreamId } from '../../base/ports.ts';
import type { MemberContext } from '../state/member-context.ts';
import { LearnerHandler, type LearnerHandlerEvents, LearnerStage } from './learner-handler.ts';

/** Buffers for packets to many learners, and the bounds for those that wait. */
interface LearnerBuffers {
  readonly toFollowers: JuteWriter;
  readonly toObservers: JuteWriter;
  readonly unsentBytesMax: number;
  readonly catchUpBytesMax?: number;
}

export class LearnerHandlers {
  readonly #context: MemberContext;
  readonly #events: LearnerHandlerEvents;
  /** PROPOSAL and COMMIT packets of this turn, for all followers. */
  readonly toFollowers: JuteWriter;
  /** INFORM packets of this turn, for all observers. */
  readonly toObservers: JuteWriter;
  readonly #unsentBytesMax: number;
  readonly #catchUpBytesMax: number;
  readonly #byStream = new Map<PeerStreamId, LearnerHandler>();
  #all: LearnerHandler[] = [];

  constructor(
    context: MemberContext,
    events: LearnerHandlerEvents,
    { toFollowers, toObservers, unsentBytesMax, catchUpBytesMax = 0 }: LearnerBuffers,
  ) {
    this.#context = context;
    this.#events = events;
    this.toFollowers = toFollowers;
    this.toObservers = toObservers;
    this.#unsentBytesMax = unsentBytesMax;
    this.#catchUpBytesMax = catchUpBytesMax;
  }

  get count(): number {
    return this.#all.length;
  }

  /** Whether any observer gets commits. */
  get hasObservers(): boolean {
    return this.#all.some((link) => link.isForwarding && link.type === 'observer');
  }

  all(): readonly LearnerHandler[] {
    return this.#all;
  }

  get(stream: PeerStreamId): LearnerHandler | undefined {
    return this.#byStream.get(stream);
  }

  /** Returns another connection of the server that `link` belongs to; null when there is none. */
  bySid(link: LearnerHandler): LearnerHandler | null {
    return (
      this.#all.find((other) => other !== link && other.sid === link.sid && link.sid >= 0) ?? null
    );
  }

  /**
   * The oldest connection that has not said which server it is, when there are too many of them or
   * no room for another learner; else null.
   */
  get oldestUnidentified(): LearnerHandler | null {
    const nameless = this.#all.filter(({ stage }) => stage === LearnerStage.hello);
    const { learnersMax, namelessLearnersMax } = this.#context.ensemble.limits;
    const isFull = nameless.length >= namelessLearnersMax || this.count >= learnersMax;
    return isFull ? (nameless[0] ?? null) : null;
  }

  add(stream: PeerStreamId, from: NetworkAddress): LearnerHandler {
    const link = new LearnerHandler(
      stream,
      from,
      this.#context,
      this.#context.packetLimits,
      this.#unsentBytesMax,
      this.#events,
    );
    link.traffic.establishedWallMs = this.#context.clock.wallMs();
    this.#byStream.set(stream, link);
    this.#all = [...this.#all, link];
    return link;
  }

  remove(link: LearnerHandler): void {
    this.#byStream.delete(link.stream);
    this.#all = this.#all.filter((other) => other !== link);
  }

  /** Sends all later proposals and commits to this learner as well. */
  beginForwarding(link: LearnerHandler): void {
    link.isForwarding = true;
    link.sharedTaken = this.#sharedOf(link).length;
  }

  /**
   * Returns the buffer for a packet to one learner, after copying the shared packets written so
   * far.
   */
  outboxOf(link: LearnerHandler): JuteWriter {
    this.#catchUp(link);
    return link.outbox;
  }

  /**
   * Sends all packets.
   * @returns the learners that read too slowly
   */
  flush(): LearnerHandler[] {
    const slow: LearnerHandler[] = [];
    let sharers = 0;
    for (const link of this.#all) if (link.isCatchingUp) sharers++;
    const shareBytes = this.#catchUpBytesMax / Math.max(1, sharers);
    for (const link of this.#all) {
      if (link.stage === LearnerStage.closed) continue;
      this.#catchUp(link);
      link.sharedTaken = 0;
      if (!link.flush(shareBytes)) slow.push(link);
    }
    this.toFollowers.clear();
    this.toObservers.clear();
    return slow;
  }

  #catchUp(link: LearnerHandler): void {
    if (!link.isForwarding) return;
    const shared = this.#sharedOf(link);
    if (link.sharedTaken === shared.length) return;
    link.outbox.writeBytes(shared.bytes, link.sharedTaken, shared.length);
    link.sharedTaken = shared.length;
  }

  #sharedOf(link: LearnerHandler): JuteWriter {
    return link.type === 'participant' ? this.toFollowers : this.toObservers;
  }
}
