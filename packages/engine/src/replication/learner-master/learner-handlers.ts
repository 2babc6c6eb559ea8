/** All learner handlers of a leader or observer master. */
import { assert } from '@meerkat/protocol';
import type { NetworkAddress, PeerStreamId } from '../../base/ports.ts';
import type { MemberContext } from '../state/member-context.ts';
import {
  type LearnerBuffers,
  LearnerHandler,
  type LearnerHandlerEvents,
  LearnerStage,
} from './learner-handler.ts';

export class LearnerHandlers {
  readonly #context: MemberContext;
  readonly #events: LearnerHandlerEvents;
  readonly buffers: LearnerBuffers;
  readonly #catchUpBytesMax: number;
  readonly #byStream = new Map<PeerStreamId, LearnerHandler>();
  #all: LearnerHandler[] = [];

  constructor(
    context: MemberContext,
    events: LearnerHandlerEvents,
    buffers: LearnerBuffers,
    catchUpBytesMax: number,
  ) {
    this.#context = context;
    this.#events = events;
    this.buffers = buffers;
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
   * Returns the oldest connection that has not said which server it is, when there are too many of
   * them or no room for another one; else null.
   */
  oldestUnidentified(countMax: number): LearnerHandler | null {
    const nameless = this.#all.filter(({ stage }) => stage === LearnerStage.hello);
    const { namelessLearnersMax } = this.#context.ensemble.limits;
    const isFull = nameless.length >= namelessLearnersMax || this.count >= countMax;
    return isFull ? (nameless[0] ?? null) : null;
  }

  add(stream: PeerStreamId, from: NetworkAddress): LearnerHandler {
    const link = new LearnerHandler(
      stream,
      from,
      this.#context,
      this.#context.packetLimits,
      this.buffers,
      this.#events,
    );
    this.#byStream.set(stream, link);
    this.#all = [...this.#all, link];
    return link;
  }

  remove(link: LearnerHandler): void {
    assert(this.#byStream.size === this.#all.length, 'each learner has a stream of its own');
    this.#byStream.delete(link.stream);
    this.#all = this.#all.filter((other) => other !== link);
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
    const memoryBytes = 2 * this.#context.state.memory.queueBytesMax;
    for (const link of this.#all) {
      const count = link.isCatchingUp ? sharers : Math.max(2, this.#all.length);
      if (!link.flush(shareBytes, memoryBytes / count)) slow.push(link);
    }
    this.buffers.toFollowers.clear();
    this.buffers.toObservers.clear();
    return slow;
  }
}
