import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maySignIn } from './expiries.ts';

test('the password goes only to loopback, or over HTTPS to a host of the zoo.cfg', () => {
  assert.equal(maySignIn('http://127.0.0.1:8080', false), true);
  assert.equal(maySignIn('https://zk2:8080', true), true);
  assert.equal(maySignIn('https://zk2:8080', false), false);
  assert.equal(maySignIn('http://zk2:8080', true), false);
  assert.equal(maySignIn('http://1270000000:8080', true), false);
});
