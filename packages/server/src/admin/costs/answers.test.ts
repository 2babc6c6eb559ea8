import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noNode } from '@meerkat/engine';
import type { AdminContext } from '../access/admin-context.ts';
import type { Visitor } from '../base/visitor.ts';
import { CostAnswers } from './answers.ts';
import type { CostMeter } from './cost-meter.ts';

test('only a superuser sees the costs of a znode whose parent is gone', () => {
  const znodes = { findString: (path: string) => (path === '/app' ? 1 : noNode) };
  const context = {
    monitor: { addFigures() {} },
    access: { maySeeZnode: () => true },
    replica: { state: { tree: { znodes } } },
  };
  const answers = new CostAnswers(context as unknown as AdminContext, {} as CostMeter);
  const paths = ['/app/a', '/gone/a'];
  const seenAs = (scheme: string) => {
    const steps = answers.readablePaths({ ids: [{ scheme }] } as unknown as Visitor, paths, 9);
    let step = steps.next();
    while (!step.done) step = steps.next();
    return step.value;
  };
  assert.deepEqual([seenAs('ip'), seenAs('super')], [['/app/a'], paths]);
});
