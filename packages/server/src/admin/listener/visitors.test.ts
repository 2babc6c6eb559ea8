import assert from 'node:assert/strict';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { recordVisitor } from './visitors.ts';

test('the address of a visitor is the one that the proxy has appended', () => {
  const proxy = { address: '127.0.0.1', port: 1, secure: false, ids: [] };
  const addresses = ['10.0.0.7', '127.0.0.1, 10.0.0.7', '127.0.0.1,', '::1, x'].map((header) => {
    const request = new IncomingMessage(new Socket());
    request.headers = { 'x-forwarded-for': header };
    return recordVisitor(request, proxy, true).address;
  });
  assert.deepEqual(addresses, ['10.0.0.7', '10.0.0.7', '0.0.0.0', '0.0.0.0']);
});
