/** Requests that lead to rare states of the engine's data structures. */

import { childPath } from '@meerkat/protocol';
import type { SeededRandom } from '@meerkat/world';
import type { ModelRead } from '../model/model-reads.ts';
import { intMax, type ModelWrite } from '../model/model-tree.ts';
import * as operations from '../model/operations.ts';

/**
 * Deletes a few znodes and creates them again, in any order, and lists them in between. A replay
 * over a snapshot of that time meets younger znodes with the same paths, and their children.
 */
export function drawChurn(
  random: SeededRandom,
  folder: string,
  hasEphemerals: boolean,
): readonly (ModelRead | ModelWrite)[] {
  const burst: (ModelRead | ModelWrite)[] = [];
  for (let count = 2 + random.below(6); count > 0; count--) {
    const path = `${folder}/churn${random.below(5)}`;
    const child = `${path}/child`;
    const isEphemeral = hasEphemerals && random.percent(50);
    burst.push(remove(child), remove(path), create(path), create(child, null, isEphemeral));
    if (random.percent(30)) burst.push({ kind: 'getChildren', path: folder, watch: false });
  }
  return burst;
}

/** Uses a name, data or a watched path whose length is on either side of an edge of its format. */
export function drawWideValue(
  random: SeededRandom,
  folder: string,
): readonly (ModelRead | ModelWrite)[] {
  const around = (edges: readonly number[]): number =>
    (edges[random.below(edges.length)] as number) - 2 + random.below(4);
  const kind = random.below(3);
  if (kind === 0) {
    const path = `${folder}/${'w'.repeat(around(watchedPathEdges) - folder.length - 1)}`;
    return [{ kind: 'exists', path, watch: true }, create(path), remove(path)];
  }
  if (kind === 1) {
    const path = `${folder}/${'n'.repeat(around(nameEdges))}`;
    const child = `${path}/child`;
    const read: ModelRead = { kind: 'getChildren2', path: folder, watch: false };
    return random.percent(70) ? [create(path), create(child), read] : [remove(child), remove(path)];
  }
  const path = `${folder}/wide`;
  const data = (): string => 'd'.repeat(around(dataEdges));
  return [
    create(path, data()),
    { kind: 'setData', path, data: data(), version: -1 },
    { kind: 'getData', path, watch: false },
    ...(random.percent(50) ? [remove(path)] : []),
  ];
}

/** Raises the versions and create counters of busy znodes nearly to their ends, as a superuser. */
export function drawOldCounters(random: SeededRandom): readonly ModelWrite[] {
  const raised = (write: ModelWrite) => ({ ...write, raiseTo: intMax - random.below(8) });
  const age = (path: string): ModelWrite => {
    const set: ModelWrite = { kind: 'setData', path, data: null, version: -1 };
    return { kind: 'multi', parts: [create(childPath(path, 'old')), set].map(raised) };
  };
  return [create('/a'), create('/b'), ...['/', '/a', '/b'].map(age)];
}

function create(path: string, data: string | null = null, isEphemeral = false): ModelWrite {
  const acl = operations.acl('world', 'anyone');
  return { kind: 'create', type: 1, path, data, acl, flags: isEphemeral ? 1 : 0 };
}

function remove(path: string): ModelWrite {
  return { kind: 'delete', path, version: -1 };
}

/** The first buffers for paths, and the 12 bits for the length of a name in a znode's row. */
const nameEdges = [256, 2 ** 12 - 1];
/** The fine and the shared blocks of the tree's slab less the name, and the 16 bits in the row. */
const dataEdges = [256 - 4, 16 * 1024 - 4, 2 ** 16 - 2, 2 ** 16 - 2];
/** The small blocks for watched paths, and the next size. */
const watchedPathEdges = [256, 512];
