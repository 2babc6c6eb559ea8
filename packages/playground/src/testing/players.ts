import assert from 'node:assert/strict';
import { Player } from '../playback/player.ts';
import type { Programs } from '../programs/program.ts';
import { programs } from '../programs/programs.ts';
import type { Action, AddClient, Scenario } from '../recording/actions.ts';
import type { Message } from '../recording/events.ts';
import type { MemberState } from '../recording/states.ts';
import { LocalRunner } from '../world/local-runner.ts';

/** Returns a runner with the programs of the page, `idle`, and some more. */
export function newRunner(more: Programs = {}): LocalRunner {
  return new LocalRunner({ ...programs, idle: async () => {}, ...more });
}

/** A scenario that starts when the last voter leads and the client `app` is connected to zk1. */
export function serving(voters: number, client: Partial<AddClient> = {}): Scenario {
  const action: Action = { type: 'addClient', node: 'app', program: 'idle', ...client };
  return { seed: 1, voters, setUp: [{ timeMs: 500, action }], startMs: 1000 };
}

/** Opens the scenario `serving`. */
export function openServing(
  voters: number,
  client: Partial<AddClient> = {},
  more: Programs = {},
): Promise<Player> {
  return Player.open(newRunner(more), serving(voters, client));
}

/** Applies actions; a number lets that many milliseconds pass. */
export async function perform(player: Player, ...script: (Action | number)[]): Promise<void> {
  for (const item of script)
    await (typeof item === 'number' ? player.advance(item) : player.act(item));
}

/** The action with which a client writes `/a`. */
export function write(count = 1, node = 'app'): Action {
  return { type: 'write', node, path: '/a', count };
}

export function memberOf({ moment }: Player, id: number): MemberState {
  return moment.members.find((member) => member.id === id) ?? assert.fail(`zk${id} is missing`);
}

/** The messages from a time on, without pings. */
export function messagesSince({ recording }: Player, fromMs: number): Message[] {
  return recording
    .eventsOf('message')
    .filter(({ timeMs, channel }) => timeMs >= fromMs && channel !== 'ping');
}
