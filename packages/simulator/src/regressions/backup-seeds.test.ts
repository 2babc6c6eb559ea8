import assert from 'node:assert/strict';
import test from 'node:test';
import { simulateBackups } from '../backup/simulate-backups.ts';

for (const seed of [468_407_821, 468_407_864]) {
  test(`every listed point of the backup of seed ${seed} can be restored`, async () => {
    const lines: string[] = [];
    const failedCount = await simulateBackups({
      from: seed,
      count: 1,
      print: (line) => lines.push(line),
    });
    assert.equal(failedCount, 0, lines.join('\n'));
  });
}
