import type { EventOf, RecordedEvent } from './events.ts';
import { limits } from './limits.ts';
import type { NodeName } from './names.ts';
import type {
  ClientState,
  LinkState,
  MemberState,
  OutputLine,
  Report,
  SessionState,
  Znode,
} from './states.ts';

/** The result of a sequence of events. A part that an event leaves alone keeps its identity. */
export interface WorldState {
  /** Sorted by id. */
  readonly members: readonly MemberState[];
  /** In the order of their first start. */
  readonly clients: readonly ClientState[];
  readonly links: readonly LinkState[];
  readonly sessions: readonly SessionState[];
  /** By the id of the member. A member that is down keeps its last tree. */
  readonly trees: ReadonlyMap<number, ZnodeTree>;
  /** The latest lines of each client. */
  readonly outputs: ReadonlyMap<NodeName, readonly OutputLine[]>;
  readonly resources: ReadonlyMap<string, Report>;
}

/** Znodes by path, in no particular order. */
export type ZnodeTree = ReadonlyMap<string, Znode>;

/** The state before the first event. */
export const emptyState: WorldState = {
  members: [],
  clients: [],
  links: [],
  sessions: [],
  trees: new Map(),
  outputs: new Map(),
  resources: new Map(),
};

/** Returns the state after an event. */
export function stateAfter(state: WorldState, event: RecordedEvent): WorldState {
  switch (event.kind) {
    case 'member': {
      const others = state.members.filter(({ id }) => id !== event.member.id);
      return { ...state, members: [...others, event.member].sort((a, b) => a.id - b.id) };
    }
    case 'memberRemoved': {
      const trees = new Map(state.trees);
      trees.delete(event.memberId);
      return { ...state, trees, members: state.members.filter(({ id }) => id !== event.memberId) };
    }
    case 'client': {
      const { clients } = state;
      const at = clients.findIndex(({ name }) => name === event.client.name);
      return {
        ...state,
        clients: clients.toSpliced(at < 0 ? clients.length : at, 1, event.client),
      };
    }
    case 'links':
      return { ...state, links: event.links };
    case 'sessions':
      return { ...state, sessions: event.sessions };
    case 'tree': {
      const tree = treeAfter(state.trees.get(event.memberId), event);
      return { ...state, trees: new Map(state.trees).set(event.memberId, tree) };
    }
    case 'output': {
      const kept = state.outputs.get(event.client)?.slice(1 - limits.outputLinesMax) ?? [];
      return { ...state, outputs: new Map(state.outputs).set(event.client, [...kept, event.line]) };
    }
    case 'resource':
      return { ...state, resources: new Map(state.resources).set(event.name, event.report) };
    default:
      return state;
  }
}

/** The leader; the one of the newest epoch while several members claim to lead. */
export function leaderOf({ members }: WorldState): MemberState | undefined {
  return members.filter(({ role }) => role === 'leading').sort((a, b) => b.epoch - a.epoch)[0];
}

function treeAfter(before: ZnodeTree | undefined, event: EventOf<'tree'>): ZnodeTree {
  const tree = new Map(before);
  for (const path of event.deleted) tree.delete(path);
  for (const znode of event.changed) tree.set(znode.path, znode);
  return tree;
}
