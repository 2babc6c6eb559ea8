import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapPrincipal, parseNameRules } from './principal-mapping.ts';
import { SaslError } from './steps.ts';

function map(principal: string, rules = 'DEFAULT', removeHost = true, removeRealm = true): string {
  return mapPrincipal(principal, {
    rules: parseNameRules(rules),
    defaultRealm: 'LAB',
    removeHost,
    removeRealm,
  });
}

test('host and realm are kept unless they are removed', () => {
  assert.equal(map('hbase/n7@LAB', 'DEFAULT', false, false), 'hbase/n7@LAB');
  assert.equal(map('hbase/n7@LAB', 'DEFAULT', true, false), 'hbase@LAB');
  assert.equal(map('hbase/n7@LAB', 'DEFAULT', false, true), 'hbase/n7');
  assert.equal(map('alice@LAB', 'DEFAULT', false, true), 'alice');
});

test('a principal without a short name stays whole, so that it is no user of the default realm', () => {
  assert.equal(map('alice@CORP'), 'alice@CORP');
  assert.equal(map('hbase/n7@CORP'), 'hbase/n7@CORP');
  assert.equal(map('a@LAB', 'RULE:[1:$1@$0] DEFAULT'), 'a@LAB');
  assert.equal(map('alice@CORP', 'DEFAULT RULE:[1:$1@$0](.*@CORP)s/@.*//'), 'alice');
});

test('the first rule whose number of parts and whole filter match is used', () => {
  const rules = 'RULE:[1:one] RULE:[2:$1](a|b)s/.+/short/RULE:[2:$2-$1]s/a/x/g DEFAULT';
  assert.equal(map('a@LAB', rules), 'one');
  assert.equal(map('a/h@LAB', rules), 'short');
  assert.equal(map('ab/ha@LAB', rules), 'hx-xb');
});

test("rules may use Java's quoting in patterns and replacements", () => {
  const rule = String.raw`RULE:[1:$1@$0](.*\@\QA.B\E$)s/(.*)@.*/$1\$/`;
  assert.equal(map('pc@A.B', rule), 'pc$');
  assert.equal(map('pc@AxB', rule), 'pc@AxB');
  assert.equal(map('a@LAB', 'RULE:[1:$1]s/a/$0$0/'), 'aa');
});

test('ambiguous principals and empty short names are refused', () => {
  for (const principal of ['a', 'a/@LAB', '@LAB', 'a/b/c@LAB', 'a\\/b@LAB', 'a@X@LAB']) {
    assert.throws(() => map(principal), SaslError, principal);
  }
  assert.throws(() => map('a@LAB', 'RULE:[1:$1]s/a// DEFAULT'), SaslError);
});

test('invalid rules are found when they are parsed', () => {
  for (const rules of [
    'default',
    'DEFAULT,',
    'RULE:[1:$2]',
    'RULE:[1:$1]([)',
    'RULE:[1:$1](\\Aa)',
  ]) {
    assert.throws(() => parseNameRules(rules), SyntaxError, rules);
  }
});
