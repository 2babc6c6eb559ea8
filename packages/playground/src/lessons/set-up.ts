/** Short forms for the scenarios and actions of lessons. */
import type { Action, AddClient, Scenario } from '../recording/actions.ts';
import type { NodeName } from '../recording/names.ts';

/** An ensemble that is led by its highest id, and has completed each group of actions in turn. */
export function ensemble(voters: number, ...groups: readonly (readonly Action[])[]): Scenario {
  const setUp = groups.flatMap((actions, index) =>
    actions.map((action) => ({ timeMs: (index + 1) * groupMs, action })),
  );
  return { seed: 1, voters, setUp, startMs: (groups.length + 1) * groupMs };
}

/** Starts a shell that stays with one member. Its session of 10 s outlives an election. */
export function shell(node: NodeName, member: number): AddClient {
  return {
    type: 'addClient',
    node,
    program: 'shell',
    member,
    isPinned: true,
    sessionTimeoutMs: 10_000,
  };
}

/** Starts a program. Its session lasts 4 s, which keeps the wait for its expiry short. */
export function program(node: NodeName, member: number, name: string, argument = ''): AddClient {
  return { type: 'addClient', node, program: name, argument, member, sessionTimeoutMs: 4000 };
}

/** Adds a client for the user to start. */
export function stopped(client: AddClient): Action[] {
  return [client, { type: 'kill', node: client.node }];
}

/** Types a command into a shell. */
export function command(node: NodeName, line: string): Action {
  return { type: 'input', node, line };
}

/** Enough for an election, or for a new session and a few writes. */
const groupMs = 600;
