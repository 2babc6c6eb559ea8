// esbuild declares the top level of a bundle with `var`. V8 inlines constants such as tables,
// classes and column numbers, but has to read the value of a `var` each time.
import { parse } from 'acorn';

/** @typedef {import('acorn').AnyNode} AnyNode */

/**
 * Replaces `var` by `const` for all top-level variables that are initialized and never assigned.
 * Line numbers do not change, so that the source map is still correct.
 *
 * @param {string} code an ES module
 * @returns {string}
 */
export function keepConstants(code) {
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  const { assigned, declarations } = namesIn(program);
  /** @type {string[]} */
  const parts = [];
  let copied = 0;
  for (const node of program.body) {
    if (node.type !== 'VariableDeclaration' || node.kind !== 'var') continue;
    const isConstant = node.declarations.every(
      ({ id, init }) =>
        init !== null &&
        init !== undefined &&
        id.type === 'Identifier' &&
        !assigned.has(id.name) &&
        declarations.get(id.name) === 1,
    );
    if (!isConstant) continue;
    parts.push(code.slice(copied, node.start));
    copied = node.start + 'var'.length;
  }
  return [...parts, code.slice(copied)].join('const');
}

/**
 * Finds assigned names and counts the declarations of each name. To be safe, a name in several
 * scopes counts as one variable.
 * @param {AnyNode} program
 */
function namesIn(program) {
  /** @type {Set<string>} */
  const assigned = new Set();
  /** @type {Map<string, number>} */
  const declarations = new Map();
  visit(program, (node) => {
    const target = targetOf(node);
    if (target !== null) noteNames(target, assigned);
    if (node.type !== 'VariableDeclaration' || node.kind !== 'var') return;
    for (const { id } of node.declarations) {
      if (id.type === 'Identifier') declarations.set(id.name, (declarations.get(id.name) ?? 0) + 1);
    }
  });
  return { assigned, declarations };
}

/**
 * The target of an assignment; null for other nodes.
 * @param {AnyNode} node
 * @returns {AnyNode | null}
 */
function targetOf(node) {
  if (node.type === 'AssignmentExpression') return node.left;
  if (node.type === 'UpdateExpression') return node.argument;
  if (node.type !== 'ForInStatement' && node.type !== 'ForOfStatement') return null;
  // `for (const name of …)` declares a new variable.
  return node.left.type === 'VariableDeclaration' && node.left.kind !== 'var' ? null : node.left;
}

/**
 * Adds the variables in a target. An object whose property is assigned is not included.
 * @param {AnyNode} target
 * @param {Set<string>} names
 */
function noteNames(target, names) {
  if (target.type === 'MemberExpression') return;
  visit(target, (inner) => {
    if (inner.type === 'Identifier') names.add(inner.name);
  });
}

/**
 * Calls `use` for a node and all its descendants.
 * @param {AnyNode} node
 * @param {(node: AnyNode) => void} use
 */
function visit(node, use) {
  use(node);
  /** @type {unknown[]} */
  const values = Object.values(node);
  for (const value of values.flat()) if (isNode(value)) visit(value, use);
}

/**
 * @param {unknown} value
 * @returns {value is AnyNode}
 */
function isNode(value) {
  return (
    typeof value === 'object' && value !== null && 'type' in value && typeof value.type === 'string'
  );
}
