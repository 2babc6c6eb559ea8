import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newRunner, openServing, perform, write } from '../testing/players.ts';
import { Player } from './player.ts';
import { decodeLink, encodeLink, type SharedLink } from './share-link.ts';

const page = 'https://example.org/playground/#old';
const free = { version: '0.1.0', language: 'zh', lesson: null, voters: 5, observers: 0 } as const;

test('a link with ten actions opens the same moment in the same language', async () => {
  const player = await openServing(5);
  await perform(
    player,
    { type: 'addClient', node: 'b', program: 'lock', sessionTimeoutMs: 2000 },
    100.3,
    { type: 'input', node: 'app', line: '配置 & #?>>' },
    { type: 'slow', a: 'zk1', b: 'zk5', delayMs: 30 },
    write(3),
    41.7,
    { type: 'powerCut', node: 'zk5' },
    { type: 'partition', a: ['zk1'], b: ['zk2', 'b'] },
    900,
    { type: 'heal' },
    { type: 'addMember', isObserver: true },
    { type: 'start', node: 'zk5' },
    1500,
    write(),
    200,
  );
  await player.stepBack();
  await player.stepBack();
  const link: SharedLink = { ...free, history: player.history };
  assert.equal(link.history.actions.length, 10);
  const decoded = decodeLink(new URL(encodeLink(page, link) ?? '').hash);
  assert.deepEqual(decoded, link);
  const other = await Player.open(newRunner(), player.scenario, decoded?.history);
  assert.deepEqual(other.moment, player.moment);
});

test('a history that is too long has no link', () => {
  const actions = Array.from({ length: 100 }, (_, timeMs) => ({ timeMs, action: write() }));
  assert.equal(encodeLink(page, { ...free, history: { actions, timeMs: 100 } }), null);
});

test('a short link has defaults', () => {
  const history = { actions: [], timeMs: 0 };
  assert.deepEqual(decodeLink('#voters=5&lang=zh'), { ...free, version: null, history });
});

test('damaged and excessive links are refused', () => {
  const rows = [
    '{}',
    '[null]',
    '[[0,"constructor"]]',
    '[[-1,"heal"]]',
    '[[0.5,"heal"]]',
    '[[0,"kill"]]',
    '[[0,"partition",[1],[]]]',
    '[[0,"write","a","/a",1e9]]',
    '[[0,"slow","a","b",-1]]',
  ];
  const field = (json: string) => `a=${Buffer.from(json).toString('base64url')}`;
  assert.notEqual(decodeLink(field('[[9,"heal"]]')), null);
  const fields = [
    'voters=2',
    'voters=5&observers=3',
    't=x',
    't=1e12',
    'e=-1',
    'a=%',
    `t=8&${field('[[9,"heal"]]')}`,
  ];
  for (const fragment of [...fields, ...rows.map(field)])
    assert.equal(decodeLink(fragment), null, fragment);
});
