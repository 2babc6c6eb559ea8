import { connect, createServer, type Server, type Socket } from 'node:net';
import { JuteError, JuteReader, readQuorumPacket } from '@meerkat/protocol';
import { listenOnLoopback } from './ports.ts';

/** A packet between a learner and its leader, or the stream of a snapshot. */
export interface RecordedPacket {
  /** Name of the step in which it was sent. */
  readonly step: string;
  readonly from: 'learner' | 'leader';
  /** The name of the packet's type, or `snapshot`. */
  readonly kind: string;
  readonly hex: string;
}

/**
 * A proxy between learners and the quorum port of their leader that records all packets in order.
 */
export class LearnerRecorder {
  /** The current step, recorded with each packet. */
  step = '';
  port = 0;
  readonly #server: Server;
  #packets: RecordedPacket[] = [];

  private constructor(leaderPort: number) {
    this.#server = createServer((learner) => this.#serve(learner, leaderPort));
  }

  static async start(leaderPort: number): Promise<LearnerRecorder> {
    const recorder = new LearnerRecorder(leaderPort);
    recorder.port = await listenOnLoopback(recorder.#server);
    return recorder;
  }

  /** Returns the packets since the last call. */
  take(): RecordedPacket[] {
    const packets = this.#packets;
    this.#packets = [];
    return packets;
  }

  /** Whether a packet of this type was recorded since the last `take`. */
  has(from: RecordedPacket['from'], kind: string): boolean {
    return this.#packets.some((packet) => packet.from === from && packet.kind === kind);
  }

  close(): void {
    this.#server.close();
  }

  #serve(learner: Socket, leaderPort: number): void {
    const leader = connect(leaderPort, '127.0.0.1');
    for (const socket of [learner, leader]) {
      socket.setNoDelay(true);
      socket.on('error', () => {});
      socket.once('close', () => {
        learner.destroy();
        leader.destroy();
      });
    }
    this.#forward('learner', learner, leader);
    this.#forward('leader', leader, learner);
  }

  #forward(from: RecordedPacket['from'], source: Socket, sink: Socket): void {
    let pending: Buffer = Buffer.alloc(0);
    let inSnapshot = false;
    source.on('data', (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk]);
      for (;;) {
        const end = inSnapshot ? endOfSnapshot(pending) : endOfPacket(pending);
        if (end < 0) break;
        const kind = inSnapshot ? 'snapshot' : (kinds[pending.readInt32BE(0)] ?? 'unknown');
        const hex = pending.subarray(0, end).toString('hex');
        this.#packets.push({ step: this.step, from, kind, hex });
        inSnapshot = kind === 'SNAP';
        pending = pending.subarray(end);
      }
      sink.write(chunk);
    });
  }
}

/** Names of the packet types (`Leader.java`). */
const kinds: readonly string[] = [
  '',
  'REQUEST',
  'PROPOSAL',
  'ACK',
  'COMMIT',
  'PING',
  'REVALIDATE',
  'SYNC',
  'INFORM',
  'COMMITANDACTIVATE',
  'NEWLEADER',
  'FOLLOWERINFO',
  'UPTODATE',
  'DIFF',
  'TRUNC',
  'SNAP',
  'OBSERVERINFO',
  'LEADERINFO',
  'ACKEPOCH',
  'INFORMANDACTIVATE',
];

/** The length, or -1 when the packet is incomplete. */
function endOfPacket(bytes: Buffer): number {
  if (bytes.length < 20) return -1;
  const reader = new JuteReader(bytes);
  try {
    readQuorumPacket(reader);
    return reader.position;
  } catch (error) {
    if (error instanceof JuteError) return -1;
    throw error;
  }
}

function endOfSnapshot(bytes: Buffer): number {
  const signature = Buffer.from('\0\0\0\nBenWasHere');
  const at = bytes.indexOf(signature);
  return at < 0 ? -1 : at + signature.length;
}
