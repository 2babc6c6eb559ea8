// Lists all messages that users can read, from the sources: errors, log lines, help texts. `npm run
// messages -- <part of a path> ...` lists those of some files.
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from '@swc/core';
import { root } from './set-up.mjs';

/** @typedef {{ type: string, [key: string]: unknown }} Node */

/** The packages in the order of the list. The simulator's messages are for developers only. */
const packages = [
  'client',
  'cli',
  'shell',
  'testing',
  'server',
  'api',
  'security',
  'archive',
  'engine',
  'protocol',
];

/** Tests, and programs that generate documents and code. */
const notForUsers = /\.test\.ts$|\/testing\/|-page\.ts$|\/generator\.ts$/;

/** Syntax nodes whose strings are not messages. */
const silent = new Set(['ImportDeclaration', 'ExportAllDeclaration', 'TsLiteralType']);

/** Matches at least two words. */
const isSentence = /[a-z]{2,}\S*\s+\S*[a-z]{2,}/i;

/** Matches proper names, such as those of time zones. */
const isProperName = /^([A-Z][a-z]+ ?)+$/;

/**
 * Lists all messages, by package and file.
 * @param {readonly string[]} [parts] only files with one of these in their path; none means all
 * @returns {string} Markdown
 */
export function renderMessages(parts = []) {
  const lines = [
    '# Messages',
    '',
    'All messages that Meerkat prints or throws, by package and file: errors, log lines, help texts.',
    '`<name>` stands for a value. Some lines are parts of others, such as the value of `<expected>`.',
  ];
  for (const name of packages) {
    const folder = `packages/${name}/src`;
    const files = typeScriptFiles(folder).filter(
      (file) =>
        !notForUsers.test(file) &&
        (parts.length === 0 || parts.some((part) => file.includes(part))),
    );
    const sections = files.flatMap((file) => {
      const messages = findMessages(readFileSync(join(root, file), 'utf8'));
      if (messages.length === 0) return [];
      const heading = `### \`${name}${file.slice(folder.length)}\``;
      return ['', heading, '', '```text', ...messages, '```'];
    });
    if (sections.length > 0) lines.push('', `## ${name}`, ...sections);
  }
  return `${lines.join('\n')}\n`;
}

/**
 * @param {string} folder from the top of the repository
 * @returns {string[]} from the top of the repository
 */
function typeScriptFiles(folder) {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  const paths = names.map((name) => `${folder}/${name.split(sep).join('/')}`);
  return paths.filter((path) => path.endsWith('.ts')).sort();
}

/**
 * Finds all strings of two or more words, except those of assertions.
 * @param {string} source a program in TypeScript
 * @returns {string[]} in the order of the source
 */
export function findMessages(source) {
  const program = parseSync(source, { syntax: 'typescript', target: 'es2022' });
  /** @type {Set<string>} */
  const messages = new Set();
  /** @param {unknown} value */
  const visit = (value) => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      for (const each of value) visit(each);
      return;
    }
    const node = /** @type {Node} */ (value);
    if (silent.has(node.type) || isAssertion(node)) return;
    const text = textOf(node)?.trim();
    if (text === undefined) for (const each of Object.values(node)) visit(each);
    else if (isSentence.test(text) && !isProperName.test(text)) messages.add(text);
  };
  visit(program.body);
  return [...messages];
}

/** @param {Node} node */
function isAssertion({ type, callee }) {
  return type === 'CallExpression' && /** @type {Node} */ (callee).value === 'assert';
}

/**
 * @param {Node} node
 * @returns {string | undefined} undefined when the node is no text
 */
function textOf(node) {
  if (node.type === 'StringLiteral') return /** @type {string} */ (node.value);
  if (node.type === 'BinaryExpression' && node.operator === '+') {
    const operands = [node.left, node.right].map((each) => /** @type {Node} */ (each));
    if (operands.every((each) => textOf(each) === undefined)) return undefined;
    return operands.map((each) => textOf(each) ?? `<${placeholderFor(each)}>`).join('');
  }
  if (node.type !== 'TemplateLiteral') return undefined;
  const quasis = /** @type {{ cooked: string }[]} */ (node.quasis);
  const expressions = /** @type {Node[]} */ (node.expressions);
  return quasis
    .map(({ cooked }, index) => {
      const expression = expressions[index];
      return expression === undefined ? cooked : `${cooked}<${placeholderFor(expression)}>`;
    })
    .join('');
}

/**
 * @param {Node} expression
 * @returns {string} a name for its value
 */
function placeholderFor(expression) {
  const of = (/** @type {unknown} */ node) => placeholderFor(/** @type {Node} */ (node));
  const { type, value, property, object, callee, left, test, consequent, alternate } = expression;
  const args = /** @type {{ expression: Node }[] | undefined} */ (expression.arguments);
  switch (type) {
    case 'Identifier':
    case 'PrivateName':
      return /** @type {string} */ (value);
    case 'MemberExpression':
      return /** @type {Node} */ (property).type === 'Computed' ? of(object) : of(property);
    case 'CallExpression':
      if (/** @type {Node} */ (callee).type !== 'MemberExpression') {
        return args?.[0] === undefined ? of(callee) : placeholderFor(args[0].expression);
      }
      return of(/** @type {Node} */ (callee).object);
    case 'BinaryExpression':
      return of(left);
    case 'ConditionalExpression': {
      const texts = [consequent, alternate].map((node) => textOf(/** @type {Node} */ (node)));
      return texts.includes(undefined) ? of(test) : texts.join('|');
    }
    case 'StringLiteral':
      return /** @type {string} */ (value);
    default:
      return expression.expression === undefined ? 'value' : of(expression.expression);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.stdout.write(renderMessages(process.argv.slice(2)));
}
