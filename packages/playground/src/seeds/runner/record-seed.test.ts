import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatZxid } from '@meerkat/protocol';
import { chosenSettings, EnsembleSimulation } from '@meerkat/simulator/browser';
import { Violation } from '@meerkat/world';
import { Recording } from '../../recording/recording.ts';
import { historyOf, lineOf, messageBefore, subjectsOf } from '../evidence.ts';
import { faultsOf, neighbours, openingPosition, positionOf, roleChangesOf } from '../navigation.ts';
import { readSeedFile, writeSeedFile } from '../seed-file.ts';
import { recordSeed } from './record-seed.ts';

const run = { options: { seed: 1 }, ...(await recordSeed(failing())) };
const recording = new Recording();
recording.append(run);
const lines = recording.eventsOf('notice');

test('a recorded run has the trace of an unrecorded one, and ends with its violation', () => {
  const unrecorded = failing();
  assert.throws(() => unrecorded.run(), Violation);
  assert.equal(run.hash, unrecorded.trace.hash);
  assert.deepEqual(
    lines.map(({ timeMs, text }) => `${(timeMs / 1000).toFixed(3)} ${text}`),
    [...unrecorded.trace.lines, '6.000 Broken: a rule'],
  );
  assert.deepEqual(run.violation, { rule: 'a rule', detail: 'its: detail' });
});

test('a failed assertion is reported like a violation', async () => {
  const { violation } = await recordSeed(failing(0, new TypeError('no tree')));
  assert.deepEqual(violation, { rule: 'no error is thrown', detail: 'TypeError: no tree' });
});

test('a long run keeps its latest messages and all other events', async () => {
  const { events, droppedMessages } = await recordSeed(failing(), { messagesMax: 40 });
  const dropped = new Set<unknown>(recording.eventsOf('message').slice(0, droppedMessages));
  assert.ok(events.filter(({ kind }) => kind === 'message').length <= 40);
  assert.deepEqual(
    events,
    run.events.filter((event) => !dropped.has(event)),
  );
});

test('a connected client has the session and the member that have answered it', () => {
  const { client } =
    recording.eventsOf('client').find((one) => one.client.memberId !== null) ?? assert.fail();
  const grant = historyOf(recording, client.sessionId ?? '').find(({ type }) => type === 'reply');
  assert.deepEqual([grant?.from, grant?.to], [`zk${client.memberId}`, client.name]);
});

test('a run opens two seconds before its violation, unless its link names a moment', () => {
  assert.equal(openingPosition(recording, {}).timeMs, 4000);
  const position = positionOf(recording, lines[0] ?? assert.fail());
  assert.deepEqual(openingPosition(recording, position), position);
  assert.deepEqual(
    openingPosition(recording, { timeMs: 1e9, eventCount: 1 }),
    recording.positionAt(6000),
  );
});

test('the subjects of a violation are the zxids, znodes and sessions that it names', () => {
  const {
    zxid = 0,
    path,
    sessionId,
  } = recording.eventsOf('message').find((one) => one.type === 'PROPOSAL' && one.path) ??
  assert.fail();
  const detail = `${sessionId} {"path":"${path}"} at ${formatZxid(zxid)}, ${path}, /unknown, 0x99`;
  assert.deepEqual(subjectsOf(recording, detail), [sessionId, path, zxid]);
});

test('the line in which a follower starts to serve belongs to its UPTODATE, and the reverse', () => {
  const line = lines.find(({ text }) => text.includes('is following')) ?? assert.fail();
  const message = messageBefore(recording, line) ?? assert.fail();
  assert.deepEqual([message.type, message.to], ['UPTODATE', line.node]);
  assert.equal(lineOf(recording, message), line);
});

test('faults are marked, but not the events that happen during an injection', async () => {
  class Injection extends EnsembleSimulation {
    override run(): never {
      this.after(1, () => this.logEvent('1 is leading'));
      this.inject(() => {
        this.runFor(2);
        for (const text of ['2 has an older disk', '2: recovered']) this.logEvent(text);
      });
      for (const text of ['3 crashes by kill', '3 starts']) this.logEvent(text);
      throw new Error('the end');
    }
  }
  const { events } = await recordSeed(new Injection(1));
  const faults = events.flatMap((one) =>
    one.kind === 'notice' && one.level === 'fault' ? one.text : [],
  );
  assert.deepEqual(faults, ['2 has an older disk', '3 crashes by kill']);
});

test('jumps visit every fault and every change of a role, in both directions', () => {
  const [first] = roleChangesOf(recording);
  assert.equal(first?.kind === 'member' && first.member.role, 'leading');
  for (const stops of [faultsOf(recording), roleChangesOf(recording)]) {
    assert.ok(stops.length >= 3);
    for (const [index, stop] of stops.entries()) {
      const found = neighbours(recording, stops, positionOf(recording, stop));
      assert.deepEqual(found, { previous: stops[index - 1], next: stops[index + 1] });
    }
  }
});

test('a file gives the run back, unless it is truncated, too large or not compressed', async () => {
  const file = await writeSeedFile(run);
  assert.deepEqual(await readSeedFile(file), run);
  assert.equal(await readSeedFile(file.slice(0, file.size >> 1)), null);
  assert.equal(await readSeedFile(file, file.size), null);
  assert.equal(await readSeedFile(new Blob(['{}'])), null);
});

test('a file with invalid content is refused', async () => {
  const [member] = recording.eventsOf('member');
  const changes = [
    { options: { seed: 1, fault: '$(id)' } },
    { endMs: 1e300 },
    { events: [null] },
    { events: [{ kind: 'constructor', timeMs: 1 }] },
    { events: [{ ...member, member: { ...member?.member, voters: 3 } }] },
    { events: lines.toReversed() },
  ];
  for (const change of changes) {
    assert.equal(await readSeedFile(await writeSeedFile({ ...run, ...change })), null);
  }
});

/** A simulation with frequent faults from 3.5 s on, which ends early with an error. */
function failing(afterMs = 5000, error: Error = new Violation('a rule', 'its: detail')) {
  const simulation = new EnsembleSimulation(1, {
    ...chosenSettings({ plain: true }),
    faultGapMs: 500,
    thinkMs: 500,
  });
  simulation.after(afterMs, () => {
    throw error;
  });
  return simulation;
}
