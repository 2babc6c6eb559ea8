import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { inlineUntilCrowded } from './inlining-budget.ts';

const { sessionsMin, checkMs } = serverLimits.crowd;
const plain = { secure: null, portUnification: false };

test("the larger budget lasts until a crowd comes, and then V8's defaults return", (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const [sessions, flags] = [{ count: sessionsMin - 1 }, [] as string[]];
  inlineUntilCrowded(sessions, plain, (flag) => flags.push(flag));
  t.mock.timers.tick(checkMs);
  const raised = flags.splice(0);
  sessions.count++;
  t.mock.timers.tick(checkMs);
  const help = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  const shareOfDefault = (flag: string): number => {
    const [name, value] = flag.split('=');
    return Number(value) / Number(new RegExp(`${name}=(\\d+)`).exec(help)?.[1]);
  };
  assert.deepEqual([raised.length, flags.length], [2, 2]);
  for (const flag of raised) assert.ok(shareOfDefault(flag) >= 2, flag);
  for (const flag of flags) assert.ok(Math.abs(shareOfDefault(flag) - 1) < 0.15, flag);
});

test('a server that starts with a crowd, or has TLS, changes no flag', () => {
  const fail = (flag: string): void => assert.fail(flag);
  inlineUntilCrowded({ count: sessionsMin }, plain, fail)();
  inlineUntilCrowded({ count: 0 }, { ...plain, portUnification: true }, fail)();
  inlineUntilCrowded({ count: 0 }, { ...plain, secure: { host: null, port: 2281 } }, fail)();
});
