/**
 * The ground truth of a scenario. It follows from the steps and from what clients are served, never
 * from the files `historyId` or the engine's view of them.
 */
import { assert } from '@meerkat/protocol';
import { foreignEpoch } from './disks.ts';
import { listOf, type Setup } from './scenario.ts';

/** An epoch that has not continued the one before from its quorum, and a name for that event. */
export type Mark = readonly [epoch: number, tag: string];

/** The content of a disk. */
export interface Content {
  /** `own`: the member was synchronised or restored, and its files are untouched since. */
  readonly origin: 'own' | 'empty' | 'first' | 'older' | 'clone' | 'foreign' | 'standalone';
  /** A name for the history; null if the files belong to none. */
  readonly id: string | null;
  /** The history that a restore has replaced by this one. */
  readonly formerId: string | null;
  readonly marks: readonly Mark[];
  /** The last epoch in which these files were served from. */
  readonly epoch: number;
  /** The number of its transactions in that epoch. */
  readonly logLength: number;
  /** The member that has served from them. */
  readonly owner: number | null;
  /** By voter: the last epoch in which this history has seen it serve. */
  readonly memory: Readonly<Record<number, number>>;
  readonly writes: readonly string[];
  /** Whether ZooKeeper or 0.3.0 has written the files last, or has led their epoch. */
  readonly isOfOtherProgram: boolean;
  /** The writes that an operator has given up for these files; null without such a command. */
  readonly givenUp: readonly string[] | null;
}

/** A member. */
export interface Machine {
  readonly id: number;
  content: Content;
  /** Whether it has ever served, with any disk. */
  hasServed: boolean;
  /** Whether its process has got `accept-loss`, and has not served since. */
  isAccepting: boolean;
  /** See `listOf`. */
  hasOtherList: boolean;
  /** Whether ZooKeeper has set up its disk, which lacks an id that a majority still keeps. */
  lacksId: boolean;
}

export interface Truth {
  readonly machines: readonly Machine[];
  /** Whether a power failure has interrupted a step, which may have begun an epoch. */
  hasCrashed: boolean;
  /** The tree after the last acknowledged write. */
  promised: readonly string[];
  /** The writes that an older copy has lost. If they return, those made since are lost instead. */
  lostByCopy: readonly string[];
  /** The marks of the history that has acknowledged it. */
  marks: readonly Mark[];
  /** The list of the leader that has acknowledged it. */
  voters: readonly number[];
}

export const emptyContent: Content = {
  origin: 'empty',
  id: null,
  formerId: null,
  marks: [],
  epoch: 0,
  logLength: 0,
  owner: null,
  memory: {},
  writes: [],
  isOfOtherProgram: false,
  givenUp: null,
};

export function firstContent({ origin }: Setup): Content {
  return { ...emptyContent, origin: 'first', id: origin === 'init-0.3.0' ? 'first' : null };
}

export function foreignContent({ voters }: Setup, owner: number): Content {
  const ids = Array.from({ length: Math.max(voters, owner) }, (_, i) => i + 1);
  return {
    ...emptyContent,
    origin: 'foreign',
    id: 'foreign',
    marks: [[foreignEpoch, 'foreign']],
    epoch: foreignEpoch,
    owner,
    memory: Object.fromEntries(ids.map((id) => [id, foreignEpoch])),
    writes: ['foreign'],
  };
}

/** Returns the content after a start as a standalone server, in the step with this name. */
export function standaloneContent(
  before: Content,
  name: string,
  writes: readonly string[],
): Content {
  // The sessions of clients that only read are no data.
  const isUnchanged = before.epoch === 0 && before.origin !== 'first' && writes.length === 0;
  if (isUnchanged) return { ...before, origin: 'standalone' };
  return {
    ...before,
    origin: 'standalone',
    id: before.id ?? name,
    marks: before.epoch === 0 ? [] : [...before.marks, [before.epoch, name]],
    logLength: before.logLength + 2 + writes.length,
    owner: null,
    memory: {},
    writes: [...before.writes, ...writes],
  };
}

export function firstTruth(setup: Setup): Truth {
  const hasSpare = setup.lists === 'growing' || setup.lists === 'replacing';
  const length = setup.voters + setup.observers + Number(hasSpare);
  const machines = Array.from({ length }, (_, i) => ({
    id: i + 1,
    content: setup.origin === 'autocreate' ? emptyContent : firstContent(setup),
    hasServed: false,
    isAccepting: false,
    hasOtherList: false,
    lacksId: false,
  }));
  const voters = listOf(setup, false);
  return { machines, hasCrashed: false, promised: [], lostByCopy: [], marks: [], voters };
}

export function copyTruth(truth: Truth): Truth {
  return { ...truth, machines: truth.machines.map((machine) => ({ ...machine })) };
}

export function machineOf({ machines }: Truth, id: number): Machine {
  const machine = machines[id - 1];
  assert(machine !== undefined, 'a member has this id', id);
  return machine;
}

/** Whether two disks hold different histories, or have both been served from since they parted. */
export function areForeign(a: Content, b: Content): boolean {
  if (a.id !== null && b.id !== null && a.id !== b.id) return true;
  const sharedEpoch = Math.min(a.epoch, b.epoch);
  const tagsOf = ({ marks }: Content): string =>
    marks.flatMap(([epoch, tag]) => (epoch <= sharedEpoch ? tag : [])).join();
  return tagsOf(a) !== tagsOf(b);
}

/** Returns the history that a restore on this disk replaces. One that has never served is none. */
export function idBeforeRestore({ id, formerId, marks }: Content): string | null {
  return formerId !== null && marks.length === 0 ? formerId : id;
}

/** Returns the writes of `some` that `others` lacks. */
export function missingIn(others: readonly string[], some: readonly string[]): string[] {
  return some.filter((write) => !others.includes(write));
}
