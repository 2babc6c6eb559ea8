import assert from 'node:assert/strict';
import { decodeTransaction } from '@meerkat/archive';
import { JuteError, JuteWriter } from '@meerkat/protocol';
import { TransactionShape } from '#packages/engine/src/transactions/transaction-shape.ts';
import { InProcessServer } from '#packages/world/src/standalone/in-process-server.ts';
import type { Target } from '../target.ts';
import { javaTransactions } from './data-files.ts';

/**
 * A proposal. If a learner accepts it, it must be able to apply it: by then it is in the log, and
 * an error would repeat at every start. All inputs of a run change the same tree.
 */
export function transaction(): Target {
  const server = new InProcessServer({ config: { extendedTypesEnabled: true } }).start();
  const shape = new TransactionShape(server.config);
  const reply = new JuteWriter();
  return {
    seeds: javaTransactions(),
    refusals: [JuteError],
    run(input) {
      shape.check(input, 0, input.length);
      assert.doesNotThrow(() =>
        server.replica.applier.apply(input, 0, input.length, reply.clear()),
      );
      assert.doesNotThrow(() => decodeTransaction(input, 0, input.length));
      return true;
    },
  };
}
