import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chinese } from './chinese.ts';
import { chooseLanguage } from './choose-language.ts';
import { t } from './translate.ts';

test('every translation has the placeholders of its English text', () => {
  const placeholders = (text: string) => new Set(text.match(/\{\w+\}/g));
  for (const [english, translated] of Object.entries(chinese)) {
    assert.deepEqual(placeholders(translated), placeholders(english), english);
  }
});

test('numbers are grouped and choose between singular and plural', () => {
  assert.equal(t('{count} {count|child|children}', { count: 1 }), '1 child');
  assert.equal(t('{count} {count|child|children}', { count: 81_000 }), '81,000 children');
});

test('a value that looks like a placeholder stays as it is', () => {
  assert.equal(
    t('{name} can {rights}.', { name: '{rights}$&', rights: 'read' }),
    '{rights}$& can read.',
  );
});

test('the first known language of the browser is chosen', () => {
  assert.equal(chooseLanguage(['de', 'zh-TW', 'en']), 'zh');
  assert.equal(chooseLanguage(['en-GB', 'zh']), 'en');
  assert.equal(chooseLanguage(['fr']), 'en');
});
