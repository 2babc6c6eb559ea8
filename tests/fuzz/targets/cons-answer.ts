import assert from 'node:assert/strict';
import { isIP } from 'node:net';
import { parseCons } from '#packages/server/src/admin/sessions/cons-answer.ts';
import type { Target } from '../target.ts';

/** The answer of another member to `cons`. */
export function consAnswer(): Target {
  const fields = 'queued=0,recved=7,sent=7,sid=0x1a,lop=PING,est=5,to=30000,avglat=1';
  const peers = ['/10.0.0.1:5', 'app/0:0:0:0:0:0:0:1:5', '/[::ffff:1.2.3.4%eth0]:5'];
  return {
    seeds: peers.map((peer) => Buffer.from(` ${peer}[1](${fields})\n\n`)),
    refusals: [],
    run(input) {
      const sessions = parseCons(Buffer.from(input).toString(), '2');
      if (!Array.isArray(sessions)) return false;
      for (const { address, timeoutMs } of sessions) {
        assert.ok(isIP(address ?? '') !== 0 && Number.isSafeInteger(timeoutMs));
      }
      return true;
    },
  };
}
