import assert from 'node:assert/strict';
import test from 'node:test';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../base/limits.ts';
import { type AuditConfig, defaultAuditConfig } from '../configuration/settings/audit-config.ts';
import { silentLog } from '../logging/log.ts';
import { AuditLog } from './audit-log.ts';
import { lineFormats } from './line-format.ts';
import { RecordPrinter } from './record-printer.ts';

async function open(config: Partial<AuditConfig>) {
  let text = '';
  const printer = new RecordPrinter(lineFormats.zookeeper, 'zk', (lines) => {
    text += Buffer.from(lines).toString();
  });
  const output = {
    waitingBytes: 0,
    isStalled: false,
    open: () => Promise.resolve(),
    write: (records: Uint8Array) => printer.print(records),
    close: () => Promise.resolve(),
  };
  const clock = new ManualClock();
  const audit = new AuditLog(
    { ...defaultAuditConfig, ...config },
    { output, clock, log: silentLog, serverUser: 'zk' },
  );
  await audit.open((id) => id);
  audit.recordStart('success');
  /** Returns the operations that were written since the last call. */
  const take = (): string[] => {
    clock.advance(serverLimits.auditBatchMs);
    const operations = text.match(/(?<=operation=).*(?=\tresult)/g) ?? [];
    text = '';
    return operations;
  };
  return { audit, output, clock, take };
}

const event = { operation: 'event', result: 'success' } as const;

test('audit.events selects the events', async () => {
  const { audit, take } = await open({ events: ['reloads'] });
  audit.record('sign-ins', { ...event, operation: 'other' });
  audit.record('reloads', event);
  await audit.close();
  assert.deepEqual(take(), ['serverStart', 'event', 'serverStop']);
  assert.equal(audit.writes, undefined);
});

for (const [overflow, expected] of [
  ['drop', ['eventsDropped\tcount=2']],
  ['pause', ['event', 'event']],
] as const) {
  test(`with audit.overflow=${overflow}, events during an overflow are accounted for`, async () => {
    const { audit, output, take } = await open({ overflow, events: ['writes', 'sign-ins'] });
    output.waitingBytes = serverLimits.auditWaitingBytesMax;
    take();
    assert.equal(audit.writes?.isBlocking, overflow === 'pause');
    audit.record('sign-ins', event);
    audit.record('sign-ins', event);
    const early = take();
    output.waitingBytes = 0;
    assert.deepEqual([...early, ...take()], expected);
    assert.equal(audit.writes?.isBlocking, false);
    audit.record('sign-ins', event);
    assert.deepEqual(take(), ['event']);
  });
}

test('clients wait for a log that is behind, but not for one that makes no progress', async () => {
  const { audit, output, take } = await open({});
  const roomAt = (state: Partial<typeof output>) => {
    Object.assign(output, state);
    take();
    return audit.writes?.roomBytes;
  };
  assert.equal(roomAt({ waitingBytes: serverLimits.auditBehindBytes }), 0);
  assert.equal(roomAt({ isStalled: true }), Infinity);
  assert.equal(roomAt({ isStalled: false, waitingBytes: 0 }), serverLimits.auditBehindBytes);
});

test('a flood of refused connections is counted, and hides no other events', async () => {
  const { audit, clock, take } = await open({ events: ['refused-connections', 'failed-sign-ins'] });
  const { auditRefusalsPerSecond } = serverLimits;
  for (let i = 0; i < auditRefusalsPerSecond + 7; i++) audit.record('refused-connections', event);
  audit.record('failed-sign-ins', { ...event, operation: 'other' });
  assert.deepEqual(take().slice(1 + auditRefusalsPerSecond), ['other', 'eventsDropped\tcount=7']);
  clock.advance(1000);
  audit.record('refused-connections', event);
  assert.deepEqual(take(), ['event']);
});

test('a flood of sign-ins without admission is counted, and hides no other sign-ins', async () => {
  const { audit, take } = await open({ events: ['sign-ins'] });
  const { auditRefusalsPerSecond } = serverLimits;
  const limited = { ...event, isLimited: true };
  for (let i = 0; i <= auditRefusalsPerSecond; i++) audit.record('sign-ins', limited);
  audit.record('sign-ins', { ...event, operation: 'other' });
  assert.deepEqual(take().slice(1 + auditRefusalsPerSecond), ['other', 'eventsDropped\tcount=1']);
});
