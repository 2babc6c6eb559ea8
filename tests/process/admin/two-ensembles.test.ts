import { test } from 'node:test';
import { testPairs } from '../../support/two-ensembles.ts';

// `tests/soak/admin/two-ensembles.test.ts` has the other commands.
test('with two sources, a change acts on the first ensemble or names both', (t) =>
  testPairs(t, [
    ['rules block 10.0.0.9', 'change'],
    ['folder update', 'folder'],
  ]));
