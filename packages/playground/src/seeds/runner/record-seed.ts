import type { MemberWorld } from '@meerkat/simulator/browser';
import { Violation } from '@meerkat/world';
import { nodeOn, Recorder } from '../../recorder/recorder.ts';
import type { RecordedEvent } from '../../recording/events.ts';
import { limits } from '../../recording/limits.ts';
import { memberName } from '../../recording/names.ts';
import { seedLimits } from '../limits.ts';
import type { BrokenPromise, SeedRun } from '../seed-run.ts';
import { ClientRecorder, type SeedClient } from './client-recorder.ts';

/** Runs a new simulation to its end or its violation, and records it. Its trace stays the same. */
export async function recordSeed(
  simulation: Simulation,
  { onProgress, messagesMax = seedLimits.messagesMax }: RecordOptions = {},
): Promise<Omit<SeedRun, 'options'>> {
  const names = new Map(simulation.clients.map(({ host, name }) => [host, name]));
  const recorder = new Recorder(simulation, {
    nodeOfHost: (host) => names.get(host) ?? nodeOn(host),
  });
  const clients = simulation.clients.map((client) => new ClientRecorder(client, recorder));
  const kept = new KeptEvents(messagesMax);
  const sample = (): void => {
    for (const client of clients) client.sample();
    recorder.sample();
  };
  sample();
  // The clock starts at 1 s. The timeline starts at 0, and needs members there.
  kept.add(recorder.take().map((event) => ({ ...event, timeMs: 0 })));
  recordTrace(simulation, recorder);
  let reportedMs = 0;
  simulation.onStep = () => {
    sample();
    if (simulation.nowMs() < reportedMs + progressMs) return;
    reportedMs = simulation.nowMs();
    kept.add(recorder.take());
    onProgress?.(reportedMs);
  };

  const violation = await violationOf(simulation);
  const { hash } = simulation.trace;
  if (violation !== null) {
    sendQueuedPackets(simulation);
    kept.add(recorder.take());
    recorder.add({
      kind: 'notice',
      level: 'violation',
      node: null,
      text: `Broken: ${violation.rule}`,
    });
  }
  kept.add(recorder.take());
  const { events, droppedMessages } = kept;
  return { hash, violation, events, droppedMessages, endMs: simulation.nowMs() };
}

/** A simulation of an ensemble or of a recipe. */
export interface Simulation extends MemberWorld {
  readonly clients: readonly SeedClient[];
  run(): unknown;
}

interface RecordOptions {
  /** Called about once in a simulated second. */
  readonly onProgress?: (simulatedMs: number) => void;
  /** Default: `seedLimits.messagesMax`. */
  readonly messagesMax?: number;
}

/** A line of the trace has its time, then usually the id of a member or the name of a client. */
function recordTrace(simulation: Simulation, recorder: Recorder): void {
  const { trace } = simulation;
  trace.onLine = (line) => {
    const text = line.slice(line.indexOf(' ') + 1, limits.lineLengthMax);
    const [, id, client = null] = /^(?:(\d+)|([cp]\d+))\b/.exec(text) ?? [];
    const node = id === undefined ? client : memberName(Number(id));
    // Members (`3:`) and connections (`c1.2@`) may react during an injection.
    const isInjected = simulation.isInjecting && !/^\S+[:@]/.test(text);
    // A crash in the middle of an operation happens later than its injection.
    const isFault = isInjected || text.startsWith(`${id} crashes`);
    if (isFault) recorder.add({ kind: 'notice', level: 'fault', node: null, text });
    else recorder.add({ kind: 'notice', level: 'info', node, text });
  };
  for (const line of trace.lines) trace.onLine(line);
}

async function violationOf(simulation: Simulation): Promise<BrokenPromise | null> {
  try {
    await simulation.run();
    return null;
  } catch (error) {
    if (!(error instanceof Violation)) return { rule: 'no error is thrown', detail: String(error) };
    return { rule: error.rule, detail: error.message.slice(`${error.rule}: `.length) };
  }
}

/**
 * A checker stops a member in the middle of its turn. The packets of that turn, for example a
 * premature COMMIT, are still in its buffers, and are often the best evidence.
 */
function sendQueuedPackets({ members, trace }: Simulation): void {
  trace.onLine = null;
  try {
    for (const { replica, isPaused } of members) if (!isPaused) replica?.member?.flush();
  } catch {
    // An interrupted member may be unable to continue. The first failure is the one to report.
  }
}

/** Collects events. With too many messages, it drops the oldest until half the limit is left. */
class KeptEvents {
  events: RecordedEvent[] = [];
  droppedMessages = 0;
  readonly #messagesMax: number;
  #messages = 0;

  constructor(messagesMax: number) {
    this.#messagesMax = messagesMax;
  }

  add(events: readonly RecordedEvent[]): void {
    for (const event of events) {
      this.events.push(event);
      if (event.kind === 'message') this.#messages++;
    }
    if (this.#messages <= this.#messagesMax) return;
    let excess = this.#messages - (this.#messagesMax >> 1);
    this.#messages -= excess;
    this.droppedMessages += excess;
    this.events = this.events.filter(({ kind }) => kind !== 'message' || excess-- <= 0);
  }
}

const progressMs = 1000;
