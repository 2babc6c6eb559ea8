import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { splitWords } from '#packages/shell/src/words.ts';
import { runJava } from '../../support/java-programs.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

/** The white space of Java and of JavaScript, quotes, control characters, and letters. */
const alphabet = [
  ...Array.from('   \t\v\f\u0085\u00a0\u1680\u2003\u2028\u2029\u202f\u3000\ufeff\u200b'),
  ...Array.from(`""''\\\0\u001c/a-北😀`),
];

const hex = (text: string): string => Buffer.from(text).toString('hex');

peerTest(
  'the shell splits 50,000 random lines as zkCli does',
  ['java', 'zookeeper.jar'],
  async () => {
    const lines = Array.from({ length: 50_000 }, (_, seed) => {
      const [length = 0, ...bytes] = createHash('sha256').update(String(seed)).digest();
      const drawn = bytes.slice(0, length % 12).map((byte) => alphabet[byte % alphabet.length]);
      return drawn.toSpliced(length % 5, 0, 'x').join('');
    });
    const file = join(temporaryDirectory('lines'), 'lines.txt');
    writeFileSync(file, lines.map(hex).join('\n'));
    const expected = (await runJava('ZkCliWords', [file])).stdout.split('\n');
    for (const [at, line] of lines.entries())
      assert.equal(splitWords(line).map(hex).join(' '), expected[at], JSON.stringify(line));
  },
);
