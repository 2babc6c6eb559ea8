import type { Message } from '../../recording/events.ts';
import { pageLimits } from '../base/limits.ts';

/**
 * Combines the messages in flight into at most `pageLimits.labelsMax` labels. Messages that travel
 * together on a link share a label; if that gives too many, all messages of a link do.
 */
export function labelsOf(messages: readonly Message[]): Label[] {
  const labels = groupBy(messages, ({ from, to, timeMs }) => `${from} ${to} ${timeMs}`);
  if (labels.length <= pageLimits.labelsMax) return labels;
  return groupBy(messages, ({ from, to }) => `${from} ${to}`).slice(-pageLimits.labelsMax);
}

/** Messages on one direction of a link that are drawn as one. */
export interface Label {
  readonly key: string;
  readonly messages: [Message, ...Message[]];
  /** Includes the messages of bursts. */
  count: number;
}

function groupBy(messages: readonly Message[], keyOf: (message: Message) => string): Label[] {
  const labels = new Map<string, Label>();
  for (const message of messages) {
    const key = keyOf(message);
    const label = labels.get(key);
    // A vote gives way to a later vote, and to any packet.
    if (label === undefined || label.messages[0].vote !== undefined)
      labels.set(key, { key, messages: [message], count: message.count });
    else if (message.vote === undefined) {
      label.messages.push(message);
      label.count += message.count;
    }
  }
  return [...labels.values()];
}
