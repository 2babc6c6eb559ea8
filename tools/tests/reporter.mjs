// The reporter of node:test in a test process: sends the results to the parent.
import { inspect } from 'node:util';

/**
 * @typedef {object} TestOutcome
 * @property {'passed' | 'failed' | 'skipped'} type
 * @property {string} name
 * @property {number} nesting
 * @property {number} durationMs
 * @property {string} reason the error, or why the test was skipped
 */

/** @typedef {TestOutcome | { type: 'output', text: string } | { type: 'end' }} ChildMessage */

/** The names of two tests of the runner, which surround those of a file. */
export const startOfFile = 'the test file is loaded';
export const endOfFile = 'the test file has ended';

const total = /^(tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [\d.]+$/;

/** @param {AsyncIterable<import('node:test/reporters').TestEvent>} events */
export default async function report(events) {
  for await (const event of events) {
    const message = messageOf(event);
    if (message !== null) process.send?.(message);
  }
}

/**
 * @param {import('node:test/reporters').TestEvent} event
 * @returns {ChildMessage | null}
 */
function messageOf({ type, data }) {
  if (type === 'test:diagnostic' && !total.test(data.message)) {
    return { type: 'output', text: `ℹ ${data.message}\n` };
  }
  if (type !== 'test:pass' && type !== 'test:fail') return null;
  const { name, nesting, skip, details } = data;
  if (name === startOfFile) return null;
  if (name === endOfFile) return type === 'test:pass' ? { type: 'end' } : null;
  const test = { name, nesting, durationMs: details.duration_ms };
  if (type === 'test:fail') {
    const { error } = data.details;
    return { ...test, type: 'failed', reason: inspect(error.cause ?? error) };
  }
  if (skip) return { ...test, type: 'skipped', reason: skip === true ? '' : skip };
  return details.type === 'suite' ? null : { ...test, type: 'passed', reason: '' };
}
