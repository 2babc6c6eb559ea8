import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { missingRules } from '../explorer/missing-rules.ts';
import { sourceUrlOf } from '../mutants/mutation.ts';

const program = fileURLToPath(new URL('../explorer/explore.ts', import.meta.url));

test('each rule that the explorer takes out is in the engine', () => {
  for (const rule of missingRules) {
    const source = readFileSync(sourceUrlOf(rule), 'utf8');
    assert.equal(source.split(rule.find).length - 1, 1, rule.name);
  }
});

if (process.env.MUTANTS === 'all') {
  test(`the explorer finds a fault without each of ${missingRules.length} rules`, () => {
    for (const { name, finding } of missingRules) {
      const { stdout } = spawnSync(process.execPath, [program, '--without', name], {
        encoding: 'utf8',
      });
      assert.ok(stdout.includes(`: ${finding}: --replay`), `${name}: ${stdout}`);
    }
  });
}
