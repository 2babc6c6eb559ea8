import type { MessageContent } from '../recording/events.ts';
import type { Watch } from '../recording/states.ts';

/** The watches of a session after a member has sent it a message. */
export function watchesAfter(watches: readonly Watch[], message: MessageContent): readonly Watch[] {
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
