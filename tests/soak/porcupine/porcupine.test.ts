import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkRegisters } from '../../chaos/check-run.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

/** Histories that begin after `a` was written as version 1. */
const accepted: Record<string, object[]> = {
  'writes, versioned writes and reads in their order': [
    write(2, 'b', 1),
    reply(2, { version: 2 }),
    write(3, 'c', 1),
    reply(3, { refused: true }),
    read(4),
    reply(4, { value: 'b', version: 2 }),
  ],
  'an old value for a read that overlaps the write': [
    read(2),
    write(3, 'b'),
    reply(3, { version: 2 }),
    reply(2, { value: 'a', version: 1 }),
  ],
  'a write without a reply that takes effect late': [
    write(2, 'b'),
    read(3),
    reply(3, { value: 'a', version: 1 }),
    read(4),
    reply(4, { value: 'b', version: 2 }),
  ],
  'many writes without a reply that never take effect': [
    ...Array.from({ length: 60 }, (_, n) => write(10 + n, `${n}`, n % 2 === 0 ? -1 : 0)),
    read(2),
    write(3, 'b'),
    reply(3, { version: 2 }),
  ],
};

const rejected: Record<string, object[]> = {
  'a lost write': [write(2, 'b'), reply(2, { version: 1 })],
  'a stale read': [
    write(2, 'b'),
    reply(2, { version: 2 }),
    read(3),
    reply(3, { value: 'a', version: 1 }),
  ],
  'a value that was never written': [read(2), reply(2, { value: 'x', version: 1 })],
  'a versioned write that succeeds on another version': [
    write(2, 'b', 0),
    reply(2, { version: 2 }),
  ],
  'a versioned write that is refused on its version': [
    write(2, 'b', 1),
    reply(2, { refused: true }),
  ],
  'a write without a reply that is seen and then lost': [
    write(2, 'b'),
    read(3),
    reply(3, { value: 'b', version: 2 }),
    read(4),
    reply(4, { value: 'a', version: 1 }),
  ],
  'a write without a reply that takes effect twice': [
    write(2, 'b'),
    read(3),
    reply(3, { value: 'b', version: 3 }),
  ],
};

const first = [write(1, 'a'), reply(1, { version: 1 })];

for (const [name, entries] of Object.entries(accepted)) {
  peerTest(`Porcupine accepts ${name}`, ['porcupine'], async () => {
    assert.match(await check([...first, ...entries]), /are linearizable/);
  });
}

for (const [name, entries] of Object.entries(rejected)) {
  peerTest(`Porcupine rejects ${name}`, ['porcupine'], async () => {
    await assert.rejects(check([...first, ...entries]), /\/r is not linearizable/);
  });
}

peerTest('a history without a reply does not pass', ['porcupine'], async () => {
  await assert.rejects(check([write(1, 'a')]), /proves nothing/);
});

function check(entries: readonly object[]): Promise<string> {
  const path = join(temporaryDirectory('history'), 'history.jsonl');
  writeFileSync(path, entries.map((entry) => JSON.stringify(entry)).join('\n'));
  return checkRegisters(path);
}

function write(id: number, value: string, expected = -1): object {
  return { call: { id, register: '/r', kind: 'write', value, expected } };
}

function read(id: number): object {
  return { call: { id, register: '/r', kind: 'read' } };
}

function reply(id: number, result: object): object {
  return { reply: { id, ...result } };
}
