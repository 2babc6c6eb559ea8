import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { programOf, visibleCommands } from '../../process/promises/surface/commands.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { type Line, testPairs } from '../../support/two-ensembles.ts';

/** A change that cannot be repeated is a dry run, or names something that does not exist. */
const lines: readonly Line[] = [
  ['status', 'read'],
  ['doctor', 'read'],
  ['top', 'read'],
  ['locks', 'read'],
  ['sessions', 'read'],
  ['rules', 'read'],
  ['shell ls /', 'read'],
  ['history /', 'read'],
  ['history diff /', 'read'],
  ['history blame /', 'read'],
  ['history show /', 'read'],
  ['member list', 'read'],
  ['member can-stop 2', 'read'],
  ['user list', 'read'],
  ['shell set / x', 'change'],
  ['rules remove 10.0.0.9', 'change'],
  ['sessions close 0x1', 'change'],
  ['member take-permit 2', 'change'],
  ['member step-down --dry-run', 'change'],
  ['undo /none --apply', 'change'],
  ['undo subtree /none --at latest --apply', 'change'],
  ['bench --duration 0.1 --warm-up 0 --connections 1 --keys 1', 'change'],
  ['member add zk3.example --dry-run', 'folder'],
  ['member remove 9', 'folder'],
  ['member replace 9', 'folder'],
  ['user add orders', 'folder'],
  ['user remove orders', 'folder'],
  ['certificates renew', 'folder'],
  ['certificates replace-authorities', 'folder'],
  ['backup enable /mnt/zk', 'folder'],
  ['folder update', 'folder'],
];

test('the table has each command that connects', async () => {
  const namesOf = (command: Command, place: string): string[] => [
    ...(command.options.some(({ long }) => long === '--url') ? [place] : []),
    ...visibleCommands(command).flatMap((each) => namesOf(each, `${place} ${each.name()}`.trim())),
  ];
  const all = namesOf(await programOf(repositoryRoot), '');
  assert.ok(all.length > 20);
  assert.deepEqual(
    all.filter((name) => !lines.some(([line]) => `${line} `.startsWith(`${name} `))),
    [],
  );
});

test('with two sources, each command acts on the first ensemble or is refused', (t) =>
  testPairs(t, lines));
