/** The conditions that end the steps of lessons. */
import type { Message } from '../recording/events.ts';
import type { NodeName } from '../recording/names.ts';
import type { ClientState, MemberState, Znode } from '../recording/states.ts';
import { leaderOf, type WorldState } from '../recording/world-state.ts';
import type { Condition } from './lesson.ts';

/** All conditions hold at once. */
export function all(...conditions: readonly Condition[]): Condition {
  return (state, event) => conditions.every((condition) => condition(state, event));
}

/** The condition does not hold. */
export function not(condition: Condition): Condition {
  return (state, event) => !condition(state, event);
}

/** A member has these values. */
export function member(name: NodeName, values: Partial<MemberState>): Condition {
  return ({ members }) => members.some((each) => each.name === name && has(each, values));
}

/** Exactly `count` members have these values. */
export function members(count: number, values: Partial<MemberState>): Condition {
  return (state) => state.members.filter((each) => has(each, values)).length === count;
}

/** Exactly `count` members serve clients and have applied as much as the leader. */
export function upToDate(count: number): Condition {
  return (state, event) => {
    const appliedZxid = leaderOf(state)?.appliedZxid ?? -1;
    return members(count, { phase: 'broadcast', appliedZxid })(state, event);
  };
}

/** A client has these values. */
export function client(name: NodeName, values: Partial<ClientState>): Condition {
  return ({ clients }) => clients.some((each) => each.name === name && has(each, values));
}

/** The program of a client reports `code` and, if given, `value`. */
export function reports(name: NodeName, code: string, value?: string): Condition {
  return ({ clients }) => {
    const report = clients.find((each) => each.name === name)?.report;
    return report?.code === code && (value === undefined || report.values?.value === value);
  };
}

/** A client has a watch on a path that starts with `prefix`. */
export function watches(name: NodeName, prefix: string): Condition {
  return ({ clients }) =>
    clients.some(
      (each) => each.name === name && each.watches.some(({ path }) => path.startsWith(prefix)),
    );
}

/** The tree of the leader has a znode with these values. */
export function znode(path: string, values: Partial<Znode> = {}): Condition {
  return (state) => has(znodeOf(state, path), values);
}

/** A znode in the tree of the leader has been written at least `count` times. */
export function written(path: string, count: number): Condition {
  return (state) => (znodeOf(state, path)?.version ?? 0) >= count;
}

/** A message with these values is sent. */
export function sent(values: Partial<Message>): Condition {
  return (_, event) => event.kind === 'message' && has(event, values);
}

/** A member sends a vote for a candidate. */
export function votes(name: NodeName, leaderId: number): Condition {
  return (_, event) =>
    event.kind === 'message' && event.from === name && event.vote?.leaderId === leaderId;
}

/** A client prints a line that contains `text`. The echo of a command does not count. */
export function prints(name: NodeName, text: string): Condition {
  return (_, event) =>
    event.kind === 'output' &&
    event.client === name &&
    event.line.stream !== 'input' &&
    event.line.text.includes(text);
}

/** Every link from one side to the other is cut. */
export function separated(a: readonly NodeName[], b: readonly NodeName[]): Condition {
  return ({ links }) =>
    a.every((from) => b.every((to) => links.some((link) => has(link, { from, to, isCut: true }))));
}

function znodeOf(state: WorldState, path: string): Znode | undefined {
  return state.trees.get(leaderOf(state)?.id ?? 0)?.get(path);
}

function has<T extends object>(subject: T | undefined, values: Partial<T>): boolean {
  return (
    subject !== undefined &&
    Object.entries(values).every(([key, value]) => Reflect.get(subject, key) === value)
  );
}
