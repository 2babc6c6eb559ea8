/** Finds the messages that belong to a violation, or to a line of the trace. */
import type { EventOf, Message } from '../recording/events.ts';
import type { Recording } from '../recording/recording.ts';
import { seedLimits } from './limits.ts';

/** A zxid, the path of a znode, or the id of a session. */
export type Subject = number | string;

/** A line of the trace. */
export type TraceLine = EventOf<'notice'>;

/** The subjects that the detail of a violation names, in its order, if messages are about them. */
export function subjectsOf(recording: Recording, detail: string): Subject[] {
  const known = new Set<Subject | undefined>();
  for (const { zxid, path, sessionId } of recording.eventsOf('message')) {
    known.add(zxid).add(path).add(sessionId);
  }
  const words = detail.match(/\b0x[\da-f]+|(?<!\w)\/[^\s",:;\]]*/g) ?? [];
  const subjects = words.flatMap(
    (word) => [word, Number(word)].find((one) => known.has(one)) ?? [],
  );
  return [...new Set(subjects)].slice(0, seedLimits.subjectsMax);
}

/** All messages about a subject, oldest first. */
export function historyOf(recording: Recording, subject: Subject): Message[] {
  return recording
    .eventsOf('message')
    .filter(
      ({ zxid, path, sessionId }) => zxid === subject || path === subject || sessionId === subject,
    );
}

/**
 * The last message that the node of a line has received shortly before it, except for pings. It is
 * the likely cause, but a timer or a disk can also cause a line. Faults have no cause.
 */
export function messageBefore(recording: Recording, line: TraceLine): Message | undefined {
  let last: Message | undefined;
  for (const message of recording.eventsOf('message')) {
    if (message.timeMs > line.timeMs) break;
    if (mayCause(message, line) && message.arrivesMs >= (last?.arrivesMs ?? 0)) last = message;
  }
  return last;
}

/** The first line of the receiver shortly after a message; else the last line before it. */
export function lineOf(recording: Recording, message: Message): TraceLine | undefined {
  const lines = recording.eventsOf('notice');
  return (
    lines.find((line) => mayCause(message, line)) ??
    lines.findLast(({ timeMs }) => timeMs <= message.timeMs)
  );
}

function mayCause({ to, channel, isBlocked, arrivesMs }: Message, line: TraceLine): boolean {
  if (to !== line.node || channel === 'ping' || isBlocked) return false;
  return line.timeMs >= arrivesMs && line.timeMs <= arrivesMs + seedLimits.effectMsMax;
}
