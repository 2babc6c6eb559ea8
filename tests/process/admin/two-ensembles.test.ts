import { test } from 'node:test';
import { testPairs, testTakenAdminPort } from '../../support/two-ensembles.ts';

// `tests/soak/admin/two-ensembles.test.ts` has the other commands.
test('with two sources, a change acts on the first ensemble or is refused', (t) =>
  testPairs(t, [
    ['rules block 10.0.0.9', 'change'],
    ['folder update', 'folder'],
  ]));

test('the admin server in a file is checked against its client addresses', testTakenAdminPort);
