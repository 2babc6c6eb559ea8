/**
 * The cases that need the allowances of `--harm` and `--crowd`. The rare ones depend on the timers
 * of TCP, so the checker gets only a record of their costs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import * as costs from '../harm/allowed-costs.ts';
import { crowdFaults } from '../harm/crowd-faults.ts';
import { HarmRecord } from '../harm/harm-record.ts';
import { HarmSimulation } from '../harm/harm-simulation.ts';
import { pin, pinFirstSeed } from '../testing/pin.ts';

const usual = { syncLimitMs: 10_000, tickTimeMs: 2000, roundTripsMs: 0, crowdMs: 0 };

function emptyRecord(withheld: readonly AllowanceId[]): [HarmRecord, ScriptedCluster] {
  const cluster = new ScriptedCluster({ withheld }).start();
  return [new HarmRecord(cluster.world, cluster.leader, []), cluster];
}

pinFirstSeed('leader-without-timers', 'a leader whose timers are late', (seed) => {
  const fault = crowdFaults['late timers of a leader'] ?? assert.fail();
  return new HarmSimulation(seed, { 'late timers': { ...fault, drawDurationMs: () => 9000 } });
});

test('a bad link excuses the former leader only if the member at its other end succeeds it', () => {
  for (const isFaulty of [true, false]) {
    for (const isOfLeader of [true, false]) {
      const cluster = new ScriptedCluster().start();
      const [faulty, healthy] = cluster.followers;
      const record = new HarmRecord(cluster.world, faulty, []);
      cluster.leader.replica?.member?.stepDown((isFaulty ? faulty : healthy).id);
      cluster.advance(500);
      record.lostConnections.push({ whose: 'others', isOfLeader, timeoutMs: 30_000, text: '' });
      const check = () => record.check('handover', costs.handoverBesideBadLink(), 0);
      if (isFaulty && isOfLeader) check();
      else assert.throws(check, /no client is disconnected needlessly/);
    }
  }
});

pin('leader-heard-on-one-stream', 'a record of 3.2 s without writes', (withheld) => {
  const [record, cluster] = emptyRecord(withheld);
  cluster.advance(3200);
  record.noteLastWrite(0);
  record.check('leader cut off', costs.silentLeader({ ...usual, silenceMs: 3100 }), 0);
});

pin('elections-after-outage', 'a record of two new leaders', (withheld) => {
  const [record] = emptyRecord(withheld);
  record.newLeaders = 2;
  record.check('network down', costs.noQuorum({ ...usual, silenceMs: 12_000 }), 0);
});
