import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Player } from '../playback/player.ts';
import type { Action } from '../recording/actions.ts';
import { LocalRunner } from '../world/local-runner.ts';
import { programs } from './programs.ts';

describe('the programs of clients', () => {
  it('holders of the lock take turns, and none is refused', async () => {
    const player = await start('lock', 'lock');
    await player.advance(10_000);
    const writes = player.recording.eventsOf('resource');
    assert.match(writes.map(({ client }) => client).join(''), /^aaabbbaaa/);
    assert.ok(writes.every(({ report }) => report.code === 'accepted'));
  });

  it('an active client that loses its session returns as the standby', async () => {
    const player = await start('election', 'election');
    assert.deepEqual(reports(player), ['active', 'standby']);
    await run(player, { type: 'pause', node: 'a' }, { type: 'resume', node: 'a' });
    assert.deepEqual(reports(player), ['standby', 'active']);
  });

  it('two consumers take each item once, in order', async () => {
    const player = await start('consumer', 'consumer', 'producer');
    await player.advance(7000);
    const taken = player.recording
      .eventsOf('client')
      .flatMap(({ client: { name, report } }) =>
        report?.code === 'consuming' ? [`${name} ${report.values?.value}`] : [],
      );
    assert.deepEqual(
      [...new Set(taken)].map((text) => text.slice(2)),
      ['c-1', 'c-2', 'c-3', 'c-4'],
    );
  });

  it('a service that restarts within its old session stays registered', async () => {
    const player = await start('discovery', 'discovery');
    await player.act({ type: 'kill', node: 'b' });
    await run(player, { type: 'start', node: 'b' });
    assert.equal(player.recording.eventsOf('sessionExpired').length, 1);
    assert.deepEqual(reports(player), ['a, b', 'a, b']);
  });

  it('a client claims another id if its own was taken during a pause', async () => {
    const player = await start('naming', 'naming');
    assert.deepEqual(reports(player), [1, 2]);
    await run(
      player,
      { type: 'pause', node: 'a' },
      { type: 'addClient', node: 'c', program: 'naming' },
      { type: 'resume', node: 'a' },
    );
    assert.deepEqual(reports(player), [3, 2, 1]);
  });

  it('a setting is followed through its creation, an election and its deletion', async () => {
    const player = await start('configuration', 'shell');
    await run(player, { type: 'input', node: 'b', line: 'create /config one' });
    assert.equal(reports(player)[0], 'one');
    await run(
      player,
      { type: 'kill', node: 'zk3' },
      { type: 'input', node: 'b', line: 'delete /config' },
    );
    assert.equal(reports(player)[0], 'unconfigured');
  });
});

/** Starts clients named a, b and c, one after the other. */
async function start(...names: string[]): Promise<Player> {
  const player = await Player.open(new LocalRunner(programs), { seed: 1, voters: 3, startMs: 600 });
  for (const [index, program] of names.entries()) {
    await player.act({ type: 'addClient', node: 'abc'.charAt(index), program });
    await player.advance(600);
  }
  return player;
}

/** Lets more than a session timeout pass after each action. */
async function run(player: Player, ...actions: Action[]): Promise<void> {
  for (const action of actions) {
    await player.act(action);
    await player.advance(8000);
  }
}

function reports({ moment }: Player): unknown[] {
  return moment.clients.map(({ report }) => report?.values?.value ?? report?.code);
}
