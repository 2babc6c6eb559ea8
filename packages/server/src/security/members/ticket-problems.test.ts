import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverLimits } from '../../base/limits.ts';
import { TicketProblems } from './ticket-problems.ts';

const step = { token: new Uint8Array(0), isComplete: false };

function dial(problems: TicketProblems, ...steps: (() => Promise<typeof step>)[]) {
  const client = { step: () => (steps.shift() ?? assert.fail())(), close() {} };
  const observed = problems.observe('zookeeper/zk1', client);
  return () => observed.step(step.token).catch(() => {});
}

test('the lack of a ticket is a problem until one arrives, and a refusal is none', async () => {
  const problems = new TicketProblems();
  const fail = () => Promise.reject(new Error('no KDC'));
  await dial(problems, fail)();
  assert.equal(problems.first, 'no KDC');
  const next = dial(problems, async () => step, fail);
  await next();
  await next();
  assert.equal(problems.first, null);
});

test('a silent KDC is a problem after a while, and until the dials end', (t) => {
  const { patienceMs, memoryMs } = serverLimits.ticketProblems;
  const problems = new TicketProblems();
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  void dial(problems, () => new Promise(() => {}))();
  const seen = [patienceMs, patienceMs + 1, memoryMs + 1].map((ms) => {
    nowMs = ms;
    return problems.first;
  });
  assert.deepEqual(seen, [null, 'no KDC has answered for zookeeper/zk1', null]);
});
