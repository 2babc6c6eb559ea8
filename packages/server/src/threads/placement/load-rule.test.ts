import assert from 'node:assert/strict';
import test from 'node:test';
import { LoadRule } from './load-rule.ts';

/** A server on which a read costs the engine 3 µs, and the thread with its socket 10 µs. */
class Model {
  readonly clients: { readCount: number; place: number | 'engine' }[] = [];
  usableCores = 8;
  /** Load of the engine's thread that clients do not cause. */
  otherLoad = 0;
  threadCount = 0;
  moveCount = 0;
  readonly #rule = new LoadRule();

  get lentCount(): number {
    return this.clients.filter(({ place }) => place !== 'engine').length;
  }

  add(count: number, readsPerSecond: number): this {
    for (let at = 0; at < count; at++)
      this.clients.push({ readCount: readsPerSecond / 2, place: 'engine' });
    return this;
  }

  scale(factor: number, firstClient = 0): this {
    for (const client of this.clients.slice(firstClient)) client.readCount *= factor;
    return this;
  }

  thread(place: number | 'engine') {
    let load = place === 'engine' ? this.otherLoad : 0;
    for (const client of this.clients) {
      const us = (place === 'engine' ? 3 : 0) + (client.place === place ? 10 : 0);
      load += (client.readCount * us) / 500_000;
    }
    return { load: Math.min(1, load), clients: this.clients.filter((one) => one.place === place) };
  }

  run(seconds: number): this {
    for (let sample = 0; sample < 2 * seconds; sample++) {
      const { moves, startsThread } = this.#rule.decide({
        durationMs: 500,
        engine: this.thread('engine'),
        threads: Array.from({ length: this.threadCount }, (_, at) => this.thread(at)),
        usableCores: this.usableCores,
        canStartThread: true,
      });
      if (startsThread) this.threadCount += 1;
      for (const { client, to } of moves) client.place = to;
      this.moveCount += moves.length;
    }
    return this;
  }
}

/** The engine's thread has a load of 78 %. */
const busy = (): Model => new Model().add(100, 600);

test('a thread starts after two busy seconds in a row', () => {
  const model = busy().run(1.5).scale(0.5).run(0.5).scale(2).run(1.5);
  assert.equal(model.threadCount, 0);
  assert.equal(model.run(0.5).threadCount, 1);
});

test('the busiest connections move until the engine has 40 %, and each only once', () => {
  const model = new Model().add(100, 100).add(50, 1000).run(60);
  const { load } = model.thread('engine');
  assert.ok(load > 0.38 && load <= 0.4, `${load}`);
  assert.ok(model.thread(0).clients.every(({ readCount }) => readCount === 500));
  assert.deepEqual([model.threadCount, model.moveCount], [1, model.lentCount]);
});

for (const [reason, model] of Object.entries({
  'a load below 60 %': busy().scale(0.75),
  'one busy client among many idle ones': new Model().add(1, 70_000).add(2000, 2),
  'a load that sockets do not cause': Object.assign(new Model().add(500, 2), { otherLoad: 1 }),
  'a machine without an idle core': Object.assign(busy(), { usableCores: 1.6 }),
})) {
  test(`no thread starts for ${reason}`, () => assert.equal(model.run(60).threadCount, 0));
}

for (const [reason, change] of Object.entries<(model: Model) => Model>({
  'the load has fallen': (model) => model.scale(0.5),
  'all clients but one have stopped': (model) => model.scale(100).scale(0, 1),
  'other programs have taken the cores': (model) => Object.assign(model, { usableCores: 1.2 }),
})) {
  test(`all connections return two seconds after ${reason}`, () => {
    const model = change(busy().run(10));
    assert.ok(model.run(1.5).lentCount > 0);
    assert.equal(model.run(0.5).lentCount, 0);
    const { moveCount } = model;
    assert.equal(model.run(60).moveCount, moveCount);
  });
}

test('a load that swings around 60 % moves no connection back', () => {
  const model = busy();
  for (let round = 0; round < 5; round++) model.run(5).scale(0.625).run(5).scale(1.6);
  assert.ok(model.lentCount > 0);
  assert.equal(model.moveCount, model.lentCount);
});

test('a growing load spreads over more threads until none is saturated, and then stays', () => {
  const model = busy().run(10).scale(4).run(30);
  assert.deepEqual([model.threadCount, model.lentCount], [3, 100]);
  for (const at of [0, 1, 2]) assert.ok(model.thread(at).load <= 0.95);
  const { moveCount } = model;
  assert.equal(model.run(60).moveCount, moveCount);
});

test('on two cores, the engine keeps the sockets that one thread cannot serve', () => {
  const model = Object.assign(busy(), { usableCores: 2 }).run(10).scale(2.2).run(30);
  assert.equal(model.threadCount, 1);
  assert.ok(model.thread(0).load < 1 && model.thread('engine').load < 1);
});
