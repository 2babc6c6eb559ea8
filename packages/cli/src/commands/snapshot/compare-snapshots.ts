/**
 * `meerkat snapshot compare`. Its text is that of zkSnapshotComparer, for scripts that parse it.
 */

import { observePhases } from '@meerkat/archive';
import { lateProgress } from '../../base/terminal/progress.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { SnapshotTree, type TreeNode } from './snapshot-tree.ts';

/** The options of `meerkat snapshot compare`. */
export interface CompareOptions {
  readonly left: string;
  readonly right: string;
  readonly bytes: number;
  readonly nodes: number;
  readonly debug?: true;
  readonly interactive?: true;
  readonly json?: true;
}

/** Prints the subtrees whose sizes differ between two snapshots, level by level. */
export async function compareSnapshots(options: CompareOptions): Promise<void> {
  observePhases(lateProgress());
  const left = await loadSide(options.left);
  const right = await loadSide(options.right);
  await ToolTerminal.run((terminal) => new Comparison(left, right, options, terminal).run());
}

interface Side {
  readonly tree: SnapshotTree;
  /** The nodes by depth. */
  readonly levels: readonly (readonly TreeNode[])[];
  readonly timing: string;
}

class Comparison {
  readonly #left: Side;
  readonly #right: Side;
  readonly #options: CompareOptions;
  readonly #terminal: ToolTerminal;
  readonly #lastDepth: number;

  constructor(left: Side, right: Side, options: CompareOptions, terminal: ToolTerminal) {
    this.#left = left;
    this.#right = right;
    this.#options = options;
    this.#terminal = terminal;
    this.#lastDepth = Math.max(left.levels.length, right.levels.length) - 1;
  }

  async run(): Promise<void> {
    const sides = [this.#left, this.#right];
    await this.#say('Successfully parsed options!');
    for (const { timing } of sides) await this.#say(timing);
    for (const side of sides) await this.#say(overviewOf(side));
    if (this.#options.interactive) {
      if (!(await this.#converse())) return;
    } else {
      await this.#sayThresholds();
      for (let depth = 0; depth <= this.#lastDepth; depth++) await this.#compareLevel(depth);
    }
    await this.#say('All layers compared.');
  }

  /** Returns false when the input ends before the last level. */
  async #converse(): Promise<boolean> {
    const range = `Depth must be in range [0, ${this.#lastDepth}]`;
    for (let depth = 0; depth <= this.#lastDepth;) {
      const input = await this.#terminal.ask(`Current depth is ${depth}\n${choices}`);
      if (input === undefined) return false;
      await this.#sayThresholds();
      if (input === '') {
        await this.#compareLevel(depth++);
      } else if (input.startsWith('/')) {
        await this.#compareChildren(input);
      } else if (!/^[+-]?\d+$/.test(input)) {
        await this.#say(
          `Input ${input} is not valid. ${range}. Path must be an absolute path which starts with '/'.`,
        );
      } else if (Number(input) < 0 || Number(input) > this.#lastDepth) {
        await this.#say(range);
        continue;
      } else {
        depth = Number(input);
        await this.#compareLevel(depth);
      }
      await this.#say('');
    }
    return true;
  }

  async #compareLevel(depth: number): Promise<void> {
    await this.#say(`Analysis for depth ${depth}`);
    await this.#compare(this.#left.levels[depth], this.#right.levels[depth]);
  }

  async #compareChildren(path: string): Promise<void> {
    const [left, right] = [this.#left, this.#right].map(({ tree }) => tree.nodes.get(path));
    await this.#say(`Analysis for node ${path}`);
    if (left ?? right) await this.#compare(left?.children, right?.children);
    else await this.#say(`Path ${path} is neither found in left tree nor right tree.`);
  }

  /** Merges two lists by path. */
  async #compare(
    leftNodes: readonly TreeNode[] = [],
    rightNodes: readonly TreeNode[] = [],
  ): Promise<void> {
    const descending = (a: TreeNode, b: TreeNode) => (a.path < b.path ? 1 : -1);
    const lefts = leftNodes.toSorted(descending);
    const rights = rightNodes.toSorted(descending);
    while (lefts.length + rights.length > 0) {
      const [left, right] = [lefts.at(-1), rights.at(-1)];
      const isLeftLater = left && right && left.path > right.path;
      const isRightLater = left && right && left.path < right.path;
      if (left && right && this.#options.debug) {
        const result = isLeftLater ? 'right is less' : isRightLater ? 'left is less' : 'same';
        await this.#say(`Comparing ${labelOf(left)} to ${labelOf(right)}\n${result}`);
      }
      const pair = {
        left: isLeftLater ? undefined : lefts.pop(),
        right: isRightLater ? undefined : rights.pop(),
      };
      const line = differenceLine(pair, this.#options);
      if (line !== null) await this.#terminal.line(line);
    }
  }

  #sayThresholds(): Promise<void> {
    const { bytes, nodes } = this.#options;
    return this.#say(
      `Printing analysis for nodes difference larger than ${bytes} bytes or node count ` +
        `difference larger than ${nodes}.`,
    );
  }

  async #say(text: string): Promise<void> {
    if (!this.#options.json) await this.#terminal.line(text);
  }
}

const choices = `- Press enter to move to print current depth layer;
- Type a number to jump to and print all nodes at a given depth;
- Enter an ABSOLUTE path to print the immediate subtree of a node. Path must start with '/'.
`;

function differenceLine(
  { left, right }: Record<'left' | 'right', TreeNode | undefined>,
  options: CompareOptions,
): string | null {
  const node = left ?? right;
  if (node === undefined) return null;
  const label = labelOf(node);
  const side = left && right ? 'both' : left ? 'left' : 'right';
  const bytes = (right?.totalBytes ?? 0) - (left?.totalBytes ?? 0);
  const descendants = (right?.descendants ?? 0) - (left?.descendants ?? 0);
  if (Math.abs(bytes) <= options.bytes && Math.abs(descendants) <= options.nodes) {
    if (!options.debug && !options.interactive) return null;
    return left && right
      ? `Filtered node ${label} of left size ${left.totalBytes}, right size ${right.totalBytes}`
      : `Filtered ${side} node ${label} of size ${node.totalBytes}`;
  }
  if (options.json) return JSON.stringify({ path: node.path, side, bytes, descendants });
  return side === 'both'
    ? `Node ${label} found in both trees. Delta: ${bytes} bytes, ${descendants} descendants`
    : `Node ${label} found only in ${side} tree. ` +
        `Descendant size: ${node.totalBytes}. Descendant count: ${node.descendants}`;
}

function labelOf({ path }: TreeNode): string {
  return path === '/' ? '' : path;
}

async function loadSide(place: string): Promise<Side> {
  const since = (fromMs: number) => `${((performance.now() - fromMs) / 1000).toFixed(6)} seconds`;
  const tree = new SnapshotTree('/', 'sizes');
  const startMs = performance.now();
  const { name } = await tree.load(place);
  const loaded = `Deserialized snapshot in ${name} in ${since(startMs)}`;
  const loadedMs = performance.now();
  const levels: TreeNode[][] = [];
  for (let level = [tree.root]; level.length > 0; level = level.flatMap((node) => node.children)) {
    levels.push(level);
  }
  return { tree, levels, timing: `${loaded}\nProcessed data tree in ${since(loadedMs)}` };
}

function overviewOf({ tree, levels }: Side): string {
  return [
    `Node count: ${tree.nodes.size}`,
    `Total size: ${tree.root.totalBytes}`,
    `Max depth: ${levels.length}`,
    ...levels.map(({ length }, depth) => `Count of nodes at depth ${depth}: ${length}`),
    '',
  ].join('\n');
}
