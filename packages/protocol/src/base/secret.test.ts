import assert from 'node:assert/strict';
import test from 'node:test';
import { inspect } from 'node:util';
import { Secret } from './secret.ts';

test('only reveal() returns the text of a secret', () => {
  const password = new Secret('hunter2');
  assert.equal(password.reveal(), 'hunter2');
  assert.equal(String(password), '***');
  assert.equal(JSON.stringify({ password }), '{"password":"***"}');
  assert.doesNotMatch(inspect(password, { showHidden: true }), /hunter2/);
});
