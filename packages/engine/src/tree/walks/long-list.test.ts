import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, JuteWriter, utf8 } from '@meerkat/protocol';
import { defaultThresholds } from '../../base/thresholds.ts';
import { defaultOptions } from '../testing/tree-testing.ts';
import { Tree, ZnodeChange } from '../tree.ts';
import { LongLists } from './long-lists.ts';

/** Pseudo-random numbers that are the same in every run. */
function numbersFrom(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fff_ffff;
    return (state >>> 8) % below;
  };
}

class Folder {
  readonly tree = new Tree(defaultOptions);
  readonly names: string[] = [];
  #zxid = 1;

  constructor() {
    this.#create('/a', 1);
  }

  /** Creates several names at one zxid, like a multi. */
  create(...names: readonly string[]): void {
    const zxid = ++this.#zxid;
    for (const name of names) this.#create(`/a/${name}`, zxid);
    this.names.push(...names);
  }

  remove(index: number): void {
    const [name = ''] = this.names.splice(index, 1);
    const path = utf8(`/a/${name}`);
    assert.equal(this.tree.deleteNode(path, 0, path.length, ++this.#zxid), ErrorCode.ok);
  }

  /** Creates a name out of the order of zxids, as in a tree that is ahead of its log. */
  createAt(name: string, zxid: number): void {
    this.#create(`/a/${name}`, zxid);
    this.names.push(name);
  }

  #create(path: string, zxid: number): void {
    const error = this.tree.createNode(ZnodeChange.of(path, null, { zxid }));
    assert.equal(error, ErrorCode.ok, path);
  }
}

test('a list collected in parts equals the children at the end', () => {
  for (let seed = 1; seed <= 60; seed++) {
    const below = numbersFrom(seed);
    const folder = new Folder();
    let next = 0;
    const create = (): void => {
      const count = below(4) === 0 ? 1 + below(40) : 1;
      folder.create(...Array.from({ length: count }, () => `n${next++}`));
    };
    while (folder.names.length < 3000) create();
    const list = folder.tree.walks.openLongList(folder.tree.znodes.findString('/a'));
    for (let rounds = 0; !list.collect(below(200)) || rounds < 40; rounds++) {
      for (let i = below(60); i > 0; i--) {
        if (below(3) === 0) create();
        // Deletes the oldest name, as in a queue, or any other.
        else if (folder.names.length > 0) folder.remove(below(2) * below(folder.names.length));
      }
      // A deleted name is created again and becomes the youngest.
      if (folder.names.length > 1) {
        const [name = ''] = folder.names;
        folder.remove(0);
        folder.create(name);
      }
    }
    while (!list.collect(100));
    const [expected, found] = [new JuteWriter(), new JuteWriter()];
    folder.tree.encoder.writeChildNames(expected, folder.tree.znodes.findString('/a'));
    list.write(found);
    if (folder.names.length > 12) {
      assert.deepEqual(found.toBytes(), expected.toBytes(), `seed ${seed}`);
    }
    folder.tree.walks.closeLongList(list);
  }
});

test('a list whose znodes are all deleted is empty, and can be collected again', () => {
  const folder = new Folder();
  const names = Array.from({ length: 100 }, (_, i) => `n${i}`);
  folder.create(...names);
  const list = folder.tree.walks.openLongList(folder.tree.znodes.findString('/a'));
  assert.equal(list.collect(50), false);
  while (folder.names.length > 0) folder.remove(folder.names.length - 1);
  assert.equal(list.collect(0), true);
  assert.equal(list.isMostlyDeleted, true);
  folder.create(...names);
  assert.equal(list.collect(100), true);
  const [expected, found] = [new JuteWriter(), new JuteWriter()];
  folder.tree.encoder.writeChildNames(expected, folder.tree.znodes.findString('/a'));
  list.write(found);
  assert.deepEqual(found.toBytes(), expected.toBytes());
});

test('an emptied tree closes its lists', () => {
  const folder = new Folder();
  const list = folder.tree.walks.openLongList(folder.tree.znodes.findString('/a'));
  folder.tree.reset();
  assert.equal(list.isClosed, true);
});

test('a list is completed although its parent gains more than a part in each turn', () => {
  const folder = new Folder();
  const create = (count: number): void =>
    folder.create(...Array.from({ length: count }, (_, i) => `n${folder.names.length + i}`));
  create(8192);
  const { znodes, walks } = folder.tree;
  const lists = new LongLists(znodes, walks, defaultThresholds);
  for (let turn = 1; !lists.prepare(znodes.findString('/a'), turn, Infinity); turn++) {
    assert.ok(turn < 20, 'the list is complete after as many turns as without new children');
    create(3000);
  }
});

test('a list does not depend on the order of its czxids', () => {
  const below = numbersFrom(1);
  const folder = new Folder();
  for (let i = 0; i < 300; i++) folder.createAt(`n${i}`, 2 + below(1000));
  const { znodes, walks, encoder } = folder.tree;
  const list = walks.openLongList(znodes.findString('/a'), 7);
  while (!list.collect(5)) folder.remove(below(folder.names.length));
  for (let i = 0; i < 100; i++) folder.remove(below(folder.names.length));
  const [expected, found] = [new JuteWriter(), new JuteWriter()];
  encoder.writeChildNames(expected, list.parent);
  list.write(found);
  assert.deepEqual(found.toBytes(), expected.toBytes());
});

test('a list is completed although most of each part is deleted before the next one', () => {
  const folder = new Folder();
  let next = 0;
  const create = (count: number): void =>
    folder.create(...Array.from({ length: count }, () => `n${next++}`));
  create(8192);
  const { znodes, walks } = folder.tree;
  const lists = new LongLists(znodes, walks, defaultThresholds);
  for (let turn = 1; !lists.prepare(znodes.findString('/a'), turn, Infinity); turn++) {
    assert.ok(turn < 20, 'the list is complete after as many turns as in a quiet queue');
    for (let i = 0; i < 400; i++) folder.remove(0);
    create(400);
  }
});

test('an incomplete list is kept while clients wait, however rare their turns are', () => {
  const folder = new Folder();
  folder.create(...Array.from({ length: 8192 }, (_, i) => `n${i}`));
  const { znodes, walks } = folder.tree;
  const lists = new LongLists(znodes, walks, defaultThresholds);
  const parent = znodes.findString('/a');
  let nowMs = 0;
  while (!lists.prepare(parent, nowMs, Infinity)) {
    nowMs += 5000;
    assert.ok(nowMs < 20 * 5000, 'the list is complete after as many turns as without pauses');
    lists.prune(nowMs, true);
  }
  lists.prune(nowMs + 5000, true);
  assert.equal(lists.size, 0, 'a complete list is removed');
  assert.equal(lists.prepare(parent, nowMs, Infinity), false);
  lists.prune(nowMs + 5000, false);
  assert.equal(lists.size, 0, 'so is one whose client has left');
});
