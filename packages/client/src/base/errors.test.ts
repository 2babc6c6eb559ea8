import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, errorTable } from '@meerkat/protocol';
import * as errors from './errors.ts';

test('every error code has a class, and every class has a code', () => {
  const codes = errorTable.map((row) => row.code).filter((code) => code !== ErrorCode.ok);
  assert.deepEqual(new Set(errors.errorClasses.keys()), new Set(codes));
  for (const [code, known] of errors.errorClasses) {
    const error = new known();
    assert.equal(error.code, code);
    assert.equal(error.name, known.name);
    assert.ok(error instanceof errors.ZooKeeperError);
    assert.equal((errors as Record<string, unknown>)[known.name], known);
  }
});

test('the class names follow the names of the error codes', () => {
  for (const [name, code] of Object.entries(ErrorCode)) {
    const known = errors.errorClasses.get(code)?.name ?? '';
    if (code !== ErrorCode.ok)
      assert.equal(
        known.replace(/Error$/, '').toLowerCase(),
        name.replace(/Error$/, '').toLowerCase(),
      );
  }
});

test('errorOf() creates an error of the right class with path, message and cause', () => {
  const cause = new Error('why');
  const error = errors.errorOf(ErrorCode.noNode, { action: 'delete', path: '/a', cause });
  assert.ok(error instanceof errors.NoNodeError);
  assert.equal(error.path, '/a');
  assert.equal(error.cause, cause);
  assert.equal(error.message, 'Cannot delete /a: NONODE, the znode does not exist');
  assert.equal(error.mayHaveHappened, false);
  assert.equal(new errors.ConnectionLossError().mayHaveHappened, true);
});

test('errorOf() keeps an unknown error code', () => {
  const error = errors.errorOf(-999, { action: 'delete', path: '/a' });
  assert.equal(error.code, -999);
  assert.equal(error.message, 'Cannot delete /a: code -999');
});

test('instanceof accepts the errors of another copy of the library, and no others', async () => {
  const copy = (await import(import.meta.resolve('./errors.ts?copy'))) as typeof errors;
  assert.notEqual(copy.NoNodeError, errors.NoNodeError);
  const types = [...errors.errorClasses.values(), errors.ProtocolError];
  const copies = [...copy.errorClasses.values(), copy.ProtocolError];
  for (const [index, other] of copies.entries()) {
    const error = new other();
    const accepting = types.filter((type) => error instanceof type);
    assert.deepEqual(accepting, [types[index]]);
    assert.equal(error instanceof errors.ZooKeeperError, other !== copy.ProtocolError);
  }
  class OwnError extends copy.NoNodeError {}
  assert.ok(new OwnError() instanceof OwnError);
  assert.ok(new OwnError() instanceof errors.NoNodeError);
  assert.equal(new copy.NoNodeError() instanceof OwnError, false);
  const others: unknown[] = [null, undefined, 1, 'a', Object.create(null), { constructor: 1 }];
  for (const value of [...others, new Error('a'), errors.NoNodeError])
    assert.equal(value instanceof errors.NoNodeError, false);
});
