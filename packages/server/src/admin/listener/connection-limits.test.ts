import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { adminLimits } from '../base/limits.ts';
import { ConnectionLimits } from './connection-limits.ts';

class Socket extends EventEmitter {
  isClosed = false;

  destroy(): void {
    this.isClosed = true;
    this.emit('close');
  }
}

test('a port admits 256 connections, and keeps only the newest of the refused ones', () => {
  const limits = new ConnectionLimits();
  const length = 256 + adminLimits.refusedConnectionsMax + 1;
  const sockets = Array.from({ length }, () => new Socket());
  const admitted = sockets.filter((socket, index) => limits.add(socket, `address ${index}`));
  assert.equal(admitted.length, 256);
  assert.deepEqual(
    sockets.flatMap(({ isClosed }, index) => (isClosed ? index : [])),
    [256],
  );
  admitted[0]?.destroy();
  assert.ok(limits.add(new Socket(), 'address 0'));
});
