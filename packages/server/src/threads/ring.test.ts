import assert from 'node:assert/strict';
import test from 'node:test';
import { Control, Ring } from './ring.ts';

function readAll(ring: Ring): unknown[] {
  const records: unknown[] = [];
  ring.read({
    onRecord: (kind, stream, bytes, end) => records.push([kind, stream, bytes.slice(0, end)]),
  });
  return records;
}

test('records of every length stay intact at the end of the memory and when positions overflow', () => {
  const source = Uint8Array.from({ length: 80 }, (_, at) => at + 1);
  for (const overflow of [2 ** 31, 2 ** 32]) {
    for (let before = 8; before <= 80; before += 8) {
      for (let length = 0; length <= 64; length++) {
        const memory = Ring.allocate(512);
        for (const at of [Control.head, Control.tail, Control.written])
          new Int32Array(memory)[at] = overflow - before;
        assert.ok(new Ring(memory).write(200, -7, source, 3, 3 + length));
        new Ring(memory).publish();
        assert.deepEqual(readAll(new Ring(memory)), [[200, -7, source.slice(3, 3 + length)]]);
      }
    }
  }
});

test('a full ring refuses a record, and a read ends before records that are published later', () => {
  const ring = new Ring(Ring.allocate(64));
  const write = (): boolean => ring.write(0, 0, new Uint8Array(8), 0, 8);
  assert.deepEqual(Array.from({ length: 5 }, write), [true, true, true, true, false]);
  assert.equal(readAll(ring).length, 0);
  ring.publish();
  ring.read({
    onRecord() {
      assert.ok(write());
      ring.publish();
    },
  });
  assert.equal(readAll(ring).length, 4);
});

test('in no interleaving of writer and reader is a record overwritten or a wake-up lost', () => {
  assert.equal(
    findDeadlock((ring) => ring.trySleep()),
    null,
  );
});

test('the search finds the lost wake-up of a reader that does not look again', () => {
  const markOnly = (_ring: Ring, control: Int32Array): boolean =>
    Atomics.store(control, Control.readerWaits, 1) === 1;
  assert.notEqual(findDeadlock(markOnly), null);
});

/** Writer or reader: its current call, and the results of that call's atomic operations so far. */
interface Side {
  call: 'work' | 'wakeOther' | 'trySleep' | 'asleep';
  results: number[];
  isWoken: boolean;
  records: number;
}

interface State {
  words: Record<number, number>;
  sides: [writer: Side, reader: Side];
}

/**
 * Runs the real ring in all orders of its atomic operations, used as `Link` uses it. Six records
 * pass through room for four. Returns a state in which both sides sleep too early.
 */
function findDeadlock(trySleep: (ring: Ring, control: Int32Array) => boolean): State | null {
  const total = 6;
  const memory = Ring.allocate(64);
  const [ring, words] = [new Ring(memory), new Int32Array(memory)];
  const write = (side: Side, other: Side): void => {
    if (side.call === 'wakeOther') {
      if (ring.publish()) other.isWoken = true;
      side.call = 'asleep';
    } else if (side.records < total && ring.write(0, side.records, new Uint8Array(8), 0, 8)) {
      side.records += 1;
    } else side.call = 'wakeOther';
  };
  const read = (side: Side, other: Side): void => {
    if (side.call === 'work') {
      let count = 0;
      ring.read({ onRecord: () => count++ });
      side.records += count;
      side.call = 'wakeOther';
    } else if (side.call === 'wakeOther') {
      if (ring.takeWriterMark()) other.isWoken = true;
      side.call = 'trySleep';
    } else side.call = trySleep(ring, words) ? 'asleep' : 'work';
  };
  const start: Side = { call: 'work', results: [], isWoken: false, records: 0 };
  const states = new Set([JSON.stringify({ words: {}, sides: [start, start] })]);
  for (const text of states) {
    for (const turn of [0, 1] as const) {
      const state = JSON.parse(text) as State;
      const [writer, reader] = state.sides;
      if (state.sides.every(isBlocked) && reader.records !== total) return state;
      const side = state.sides[turn];
      if (isBlocked(side)) continue;
      Object.assign(words.fill(0), state.words);
      if (side.call === 'asleep') Object.assign(side, { call: 'work', isWoken: false });
      else advance(side, () => (turn === 0 ? write(writer, reader) : read(reader, writer)));
      assert.ok((words[Control.written] ?? 0) - ring.readPosition <= 64);
      state.words = Object.fromEntries([...words.entries()].filter(([, word]) => word !== 0));
      states.add(JSON.stringify(state));
    }
  }
  return null;
}

function isBlocked({ call, isWoken }: Side): boolean {
  return call === 'asleep' && !isWoken;
}

const interrupted = new Error('interrupted');

/** Repeats a call with its earlier results, and interrupts it after one more atomic operation. */
function advance(side: Side, call: () => void): void {
  const real = Atomics;
  const known = side.results.length;
  let count = 0;
  const stepwise =
    (name: 'load' | 'store' | 'exchange') => (array: Int32Array, at: number, value: number) => {
      if (count > known) throw interrupted;
      if (count === known)
        side.results.push(Reflect.apply(real[name], real, [array, at, value]) as number);
      return side.results[count++];
    };
  const fake = { load: stepwise('load'), store: stepwise('store'), exchange: stepwise('exchange') };
  Reflect.set(globalThis, 'Atomics', fake);
  try {
    call();
    side.results = [];
  } catch (error) {
    if (error !== interrupted) throw error;
  } finally {
    Reflect.set(globalThis, 'Atomics', real);
  }
}
