/**
 * Describes a state without its absolute numbers and random names, so that a search can skip a
 * state that it has seen.
 */
import { createHash } from 'node:crypto';
import { parseFields } from '@meerkat/engine';
import { textOf } from '@meerkat/world';
import { type DataFiles, filesOf } from '../ensemble/data-files.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { hasTwoLists, listOf } from './scenario.ts';
import type { Copy, Site } from './site.ts';
import { type Content, type Mark, machineOf } from './truth.ts';

export interface KeyOptions {
  /** Whether the older copies of the disks can still be used. */
  readonly hasCopies: boolean;
  /**
   * Whether states are the same if they differ only in the ids of members. Ids decide only between
   * candidates with equal histories, so a search then sees one outcome of such a tie.
   */
  readonly isSymmetric: boolean;
}

/** Replaces the values that matter only in relation to each other. */
interface Names {
  readonly member: (id: number) => number;
  readonly epoch: (epoch: number) => number;
  /** For ids and tags. */
  readonly text: (text: string | null) => number | null;
}

/** The fields that `historyId` and the ground truth share, and those that only the file has. */
type Fields = Partial<Pick<Content, 'id' | 'formerId' | 'marks' | 'epoch' | 'owner' | 'memory'>> & {
  readonly isFinal?: boolean;
  readonly quorumEpoch?: number;
  readonly joined?: readonly number[];
  readonly keepers?: readonly number[];
  readonly lists?: readonly { readonly voters: readonly number[] }[];
};

interface Disk {
  readonly content: Content;
  readonly record: Fields;
  readonly epochs: readonly number[];
  /** The names of the files besides logs, snapshots and their chain. */
  readonly others: readonly string[];
}

export function stateKey(site: Site, { hasCopies, isSymmetric }: KeyOptions): string {
  const parts = site.cluster.members.map((member) => {
    const { older, 'older-epoch': oldest } = (hasCopies && site.copies.get(member.id)) || {};
    const own = { files: filesOf(member), content: machineOf(site.truth, member.id).content };
    return { member, disks: [own, older, oldest].flatMap((copy) => (copy ? readDisk(copy) : [])) };
  });
  const epochs = new Set([0]);
  const describe = (names: Names, { member, disks }: (typeof parts)[number]): string =>
    JSON.stringify([processOf(site, member, names), disks.map((disk) => diskOf(disk, names))]);
  const collect = (epoch: number): number => {
    epochs.add(epoch);
    return epoch;
  };
  const plain = parts.map((part) => {
    const { writes } = machineOf(site.truth, part.member.id).content;
    const text = describe({ member: () => 0, epoch: collect, text: () => 0 }, part);
    return { part, order: `${text} ${writes.length} ${writes.at(-1)}` };
  });
  if (isSymmetric) plain.sort((a, b) => Number(a.order > b.order) - Number(a.order < b.order));
  const sorted = plain.map(({ part }) => part);
  const texts: string[] = [];
  const names: Names = {
    member: (id) => sorted.findIndex(({ member }) => member.id === id),
    epoch: relativeEpochs(epochs),
    text: (text) => {
      if (text !== null && !texts.includes(text)) texts.push(text);
      return text === null ? null : texts.indexOf(text);
    },
  };
  const contents = sorted.flatMap(({ disks }) => disks.map(({ content }) => content));
  const all = [sorted.map((part) => describe(names, part)), writesOf(site, contents)];
  const served = site.truth.marks.map(([, tag]) => names.text(tag));
  return createHash('sha1')
    .update(JSON.stringify([all, served, renamed(site.truth.voters, names)]))
    .digest('base64');
}

function processOf(site: Site, member: EnsembleMember, names: Names): unknown[] {
  const { machine, voters, runsZooKeeper, text, listVersion } = site.look(member);
  const isListed = [false, hasTwoLists(site.setup)].map((isOther) =>
    listOf(site.setup, isOther).includes(member.id),
  );
  const lists = [isListed, machine.hasOtherList, renamed(voters, names)];
  const isNewest = site.cluster.members.every((m) => site.look(m).listVersion <= listVersion);
  const lasting = [
    machine.hasServed,
    machine.lacksId,
    isNewest,
    member.isUp || site.setup.lists === 'dynamic' ? lists : lists.slice(0, 2),
  ];
  if (!member.isUp) return lasting;
  const gone = [...(site.met.get(member.id) ?? [])]
    .filter(([id]) => !site.cluster.member(id).isUp)
    .map(([id, hasServed]) => `${names.member(id)} ${hasServed}`);
  const words = text.replace(/\w*\d\w*/g, '');
  return [lasting, member.role, runsZooKeeper, machine.isAccepting, gone.sort(), words];
}

function readDisk({ files, content }: Copy): Disk {
  // A power failure can leave a part of a line.
  const lines = textIn(files, 'historyId').split('\n');
  const record: Fields = {};
  for (const line of lines) Object.assign(record, parseFields(line));
  return {
    content,
    record,
    epochs: ['currentEpoch', 'acceptedEpoch'].map((name) => Number(textIn(files, name))),
    others: [...files.keys()].filter((name) => !/^(log\.|snapshot\.|chain)/.test(name)).sort(),
  };
}

function textIn(files: DataFiles, name: string): string {
  return textOf(files.get(name) ?? new Uint8Array(0));
}

function diskOf({ content, record, epochs, others }: Disk, names: Names): unknown[] {
  const { origin, isOfOtherProgram, givenUp } = content;
  const truth = [origin, isOfOtherProgram, givenUp === null, fieldsOf(content, names)];
  return [truth, fieldsOf(record, names), epochs.map(names.epoch), others];
}

function fieldsOf(fields: Fields, names: Names): unknown[] {
  const { id = null, formerId = null, marks = [], owner = null, memory = {} } = fields;
  const { epoch = 0, quorumEpoch = 0, isFinal, joined = [], keepers = [], lists = [] } = fields;
  const markOf = ([at, tag]: Mark): unknown => [names.epoch(at), names.text(tag)];
  const remembered = Object.entries(memory).map(
    ([sid, at]) => `${names.member(Number(sid))} ${names.epoch(at)}`,
  );
  return [
    [names.text(id), names.text(formerId), isFinal, marks.map(markOf)],
    [names.epoch(epoch), names.epoch(quorumEpoch), remembered.sort()],
    [owner === null ? null : names.member(owner)],
    [joined, keepers, ...lists.map(({ voters }) => voters)].map((ids) => renamed(ids, names)),
  ];
}

function renamed(ids: readonly number[], names: Names): number[] {
  return ids.map(names.member).sort((a, b) => a - b);
}

/** Keeps the order of epochs, and whether the next one of a member can reach another's. */
function relativeEpochs(epochs: ReadonlySet<number>): (epoch: number) => number {
  const relative = new Map<number, number>();
  let [last, value] = [0, 0];
  for (const epoch of [...epochs].sort((a, b) => a - b)) {
    value += epoch - last > 25 ? 100 : Math.min(2, epoch - last);
    relative.set(epoch, value);
    last = epoch;
  }
  return (epoch) => relative.get(epoch) ?? -1;
}

/** Returns the sets of disks that share a write, and the order of the logs of each epoch. */
function writesOf({ truth }: Site, contents: readonly Content[]): unknown[] {
  const lists = [
    truth.promised,
    truth.lostByCopy,
    ...contents.flatMap((c) => [c.writes, c.givenUp ?? []]),
  ];
  const holders = [...new Set(lists.flat())].map((write) =>
    lists.map((list) => Number(list.includes(write))).join(''),
  );
  const order = contents.map((a) =>
    contents.map((b) => (a.epoch === b.epoch ? Math.sign(a.logLength - b.logLength) : 0)),
  );
  return [[...new Set(holders)].sort(), order];
}
