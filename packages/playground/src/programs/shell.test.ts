import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Player } from '../playback/player.ts';
import { openServing, perform } from '../testing/players.ts';

const openShell = () => openServing(3, { program: 'shell' });
const promptOf = ({ moment }: Player) => moment.clients[0]?.report?.values?.text;

/** Types lines, and returns the text that the terminal gains. */
async function type(player: Player, ...lines: string[]): Promise<string[]> {
  const texts = () => player.recording.eventsOf('output').map(({ line }) => line.text);
  const before = texts().length;
  for (const line of lines) await player.act({ type: 'input', node: 'app', line });
  await player.advance(1000);
  return texts().slice(before);
}

test('the shell runs lines in order, and prints results, events and errors as zkCli does', async () => {
  const player = await openShell();
  assert.deepEqual(await type(player, 'create /a 值', 'get -w /a', 'set /a y', 'get /b'), [
    '[zk: zk1:2181(CONNECTED) 0] create /a 值',
    'Created /a',
    '[zk: zk1:2181(CONNECTED) 1] get -w /a',
    '值',
    '[zk: zk1:2181(CONNECTED) 2] set /a y',
    '',
    'WATCHER::',
    '',
    'WatchedEvent state:SyncConnected type:NodeDataChanged path:/a zxid: 4294967299',
    '[zk: zk1:2181(CONNECTED) 3] get /b',
    'Node does not exist: /b',
  ]);
});

test('only failures are marked as errors', async () => {
  const player = await openShell();
  await type(player, 'get /a', 'create /a');
  assert.deepEqual(
    player.moment.outputs.get('app')?.filter(({ stream }) => stream === 'error'),
    [{ stream: 'error', text: 'Node does not exist: /a' }],
  );
});

test('the prompt is absent during a command, and follows the client to another member', async () => {
  const player = await openShell();
  await perform(player, { type: 'input', node: 'app', line: 'ls /' }, 5);
  assert.equal(promptOf(player), undefined);
  await perform(player, 100, { type: 'kill', node: 'zk1' }, 2000);
  assert.equal(promptOf(player), '[zk: zk2:2181(CONNECTED) 1] ');
});

test('connect opens a new session at a member, and refuses other servers', async () => {
  const player = await openShell();
  assert.match((await type(player, 'connect example.com')).join(), /expected a member like zk1/);
  assert.equal((await type(player, 'ls /')).at(-1), 'Not connected');
  await type(player, 'connect zk3:2181');
  assert.equal(promptOf(player), '[zk: zk3:2181(CONNECTED) 3] ');
});

test('the shell survives a command that needs a file', async () => {
  const output = await type(await openShell(), 'reconfig -file zoo.cfg', 'ls /');
  assert.equal(output[1], 'Error processing zoo.cfg: the playground has no files');
  assert.equal(output[3], '[zookeeper]');
});
