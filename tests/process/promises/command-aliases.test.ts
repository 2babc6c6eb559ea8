import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../../harness/paths.ts';
import { isInHistory } from '../../support/releases.ts';
import { internalExport } from './surface/internal-export.ts';

/* The earlier spellings of commands. The records of the surface show that they are accepted. */

/** `tests/docs.test.ts` searches the manual. */
const exempt = /\.test\.ts$|\/test(ing|data)\/|\/former\/|\.(png|gif|webp)$/;

test('no message or deployment uses an earlier spelling', {
  skip: !isInHistory('HEAD') && 'this is no git clone',
}, async () => {
  const aliases = await internalExport<{ was: string }[]>(repositoryRoot, ['cli'], 'aliases');
  const patterns = aliases.map(({ was }) => {
    const [command, flag] = was.split(/ (?=-)/);
    const option = flag === undefined ? '' : `(?: [^\\s\`]+)*? ${flag}`;
    return `meerkat ${command}${option}(?![\\w-])`;
  });
  const earlier = new RegExp(patterns.join('|'), 'g');
  const places = ['packages/*/src/*', 'deploy', 'examples'];
  const files = execFileSync('git', ['ls-files', ...places], {
    cwd: repositoryRoot,
    encoding: 'utf8',
  });
  const found = files
    .split('\n')
    .filter((file) => file !== '' && !exempt.test(file))
    .flatMap((file) => {
      const uses = readFileSync(join(repositoryRoot, file), 'utf8').match(earlier) ?? [];
      return uses.map((use) => `${file}: ${use}`);
    });
  assert.deepEqual(found, []);
});
