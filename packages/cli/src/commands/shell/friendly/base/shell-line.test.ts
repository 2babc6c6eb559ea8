import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { splitWords } from '@meerkat/shell';
import { shellLine } from './shell-line.ts';

test('the prompt and a POSIX shell read the same path in an offered command', () => {
  for (const path of ['/db', '/db old', '/a;b', '/$(id)', '/"a" b', "/it's here", '/账单', '/*']) {
    const line = shellLine('deleteall', path);
    assert.deepEqual(splitWords(line), ['deleteall', path]);
    const output = execFileSync('bash', ['-c', `printf '%s|' ${line}`], { encoding: 'utf8' });
    assert.equal(output, `deleteall|${path}|`);
  }
});

test('a path that cannot be quoted for both becomes a placeholder', () => {
  for (const path of [`/it's "a"`, "/it's $HOME", '/a\u202eb'])
    assert.equal(shellLine('deleteall', path), 'deleteall <path>');
});
