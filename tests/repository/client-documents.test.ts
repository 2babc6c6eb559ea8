import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as client from '@meerkat/client';
import { compileExamples } from '../support/examples/compile-examples.ts';
import { blocksOfDocument } from '../support/examples/example-blocks.ts';
import { repositoryRoot } from '../support/paths.ts';

/*
 * Compiles the examples of the pages about the client, and checks the doc comments of its options.
 * `process/examples.test.ts` runs the examples with the fence `ts run`.
 */

/** Declarations that the examples use. `old-programs.test.ts` reads them from each release. */
const surroundings = `
import type { ZooKeeper } from '@meerkat/client';
import type { ConfigCenter, Lease, StandardSchema, Work } from '@meerkat/client/recipes';
declare global {
  const zk: ZooKeeper;
  const lock: Lease;
  const signal: AbortSignal;
  const hostname: string;
  const passphrase: string;
  const password: string;
  const body: string;
  interface User { name: string; logins: number }
  interface Pool { host: string; connectionsMax: number }
  const poolSchema: StandardSchema<Pool>;
  const config: ConfigCenter<{ pool: { schema: StandardSchema<Pool> } }>;
  const z: { string(): StandardSchema<string> };
  const ledger: {
    reserve(id: string, payload: unknown): Promise<boolean>;
    book(id: string): Promise<void>;
    free(id: string): Promise<void>;
  };
  function load(): Promise<void>;
  function rebuild(pool: Pool): Promise<void>;
  function sql(text: TemplateStringsArray, ...values: unknown[]): Promise<void>;
  function runReport(options: { signal: AbortSignal; token: bigint }): Promise<void>;
  function clean(options: { signal: AbortSignal; token: bigint }): Promise<void>;
  function schedule(options: { signal: AbortSignal; token: bigint }): Promise<void>;
  function compute(): Promise<void>;
  function resize(items: Work['items']): Promise<void>;
  function apply(value: unknown): void;
}
`;

test('the examples of the pages about the client compile', () => {
  const countsMin = {
    'docs/reference/client.md': 7,
    'docs/reference/recipes.md': 11,
    'docs/reference/guarantees.md': 1,
  };
  const blocks = Object.entries(countsMin).flatMap(([page, countMin]) => {
    const found = blocksOfDocument(page);
    assert.ok(found.length >= countMin, page);
    assert.doesNotMatch(textOf(page), /^ +```ts/m, `an indented example of ${page} is not found`);
    return found;
  });
  // OpenTelemetry is not installed in this repository.
  const compilable = blocks.filter(({ code }) => !code.includes('@opentelemetry/api'));
  assert.equal(compileExamples('examples-of-the-client', compilable, surroundings).problems, '');
});

for (const [file, name] of [
  ['client/options.ts', 'ClientOptions'],
  ['connect.ts', 'ConnectOptions'],
  ['base/limits.ts', 'ClientLimits'],
  ['node/tls-options.ts', 'TlsOptions'],
] as const) {
  test(`every option of ${name} has a doc comment`, () => {
    const comments = commentsOf(file, name);
    assert.ok(comments.size >= 4, name);
    for (const [option, comment] of comments) assert.ok(comment, `no word about ${option}`);
  });
}

test('the doc comment of every bound has its default', () => {
  const comments = commentsOf('base/limits.ts', 'ClientLimits');
  for (const [name, value] of Object.entries(client.defaultLimits)) {
    const said = /Default ([\d,]+)( [KM]iB)?/.exec(comments.get(name) ?? '');
    const unit = { ' KiB': 1024, ' MiB': 1024 * 1024 }[said?.[2] ?? ''] ?? 1;
    assert.equal(Number((said?.[1] ?? '').replaceAll(',', '')) * unit, value, name);
  }
});

/** The doc comment of each field of an interface of the client, in one line; '' if it has none. */
function commentsOf(file: string, name: string): Map<string, string> {
  const source = textOf(`packages/client/src/${file}`);
  const body = new RegExp(`^export interface ${name}\\b[^{]*\\{\\n(.*?)^\\}`, 'ms').exec(source);
  const fields = (body?.[1] ?? '').matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}readonly (\w+)\??:/gms);
  return new Map(
    [...fields].map(([, comment = '', field = '']) => [field, comment.replaceAll(/\n +\*/g, '')]),
  );
}

function textOf(page: string): string {
  return readFileSync(join(repositoryRoot, page), 'utf8');
}
