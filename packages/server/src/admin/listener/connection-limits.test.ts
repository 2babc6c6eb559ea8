import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { serverLimits } from '../../base/limits.ts';
import { descriptorBudget } from '../../listener/descriptors.ts';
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
  const limits = new ConnectionLimits(serverLimits.httpPortDescriptors);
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

test('clients and a flood of HTTP connections together leave the log its descriptors', () => {
  for (const max of [256, 512, 4096, 65_536]) {
    for (const ports of [1, 3]) {
      const { clients, perHttpPort } = descriptorBudget(ports, 0, max);
      const limits = new ConnectionLimits(perHttpPort);
      const sockets = Array.from({ length: 2000 }, () => new Socket());
      const admitted = sockets.filter((socket, index) => limits.add(socket, `address ${index}`));
      const used = sockets.filter(({ isClosed }) => !isClosed).length + admitted.length;
      assert.ok(admitted.length > 0 && clients >= max / 2);
      assert.ok(clients + ports * used + serverLimits.reservedDescriptors <= max, `${max}`);
    }
  }
});

test('other members get descriptors that clients cannot use, and an unknown limit is none', () => {
  assert.equal(descriptorBudget(0, 0, 1024).clients, 960);
  assert.equal(descriptorBudget(0, 2, 1024).clients, 960 - 2 * serverLimits.memberDescriptors);
  assert.deepEqual(descriptorBudget(1, 2, Infinity), { clients: Infinity, perHttpPort: 1536 });
});
