import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '@meerkat/client';

const launcher = fileURLToPath(new URL('../../../bin/meerkat.js', import.meta.url));

/** Runs `meerkat ensemble` in a child process and records its output. */
class Run {
  readonly child: ChildProcess;
  #output = '';
  #wake = (): void => {};

  constructor(t: TestContext, args: readonly string[]) {
    this.child = spawn(process.execPath, [launcher, 'ensemble', ...args]);
    const append = (chunk: Buffer): void => {
      this.#output += chunk.toString('utf8');
      this.#wake();
    };
    this.child.stdout?.on('data', append);
    this.child.stderr?.on('data', append);
    t.after(() => this.child.kill('SIGKILL'));
  }

  get output(): string {
    return this.#output;
  }

  /** Waits for a line, until the timeout of the test. */
  async until(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const match = pattern.exec(this.#output);
      if (match !== null) return match;
      if (this.child.exitCode !== null)
        throw new Error(`exited without printing ${pattern}\n${this.#output}`);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Waits until the process has exited. */
  async end(): Promise<number | null> {
    if (this.child.exitCode !== null) return this.child.exitCode;
    return new Promise((resolve) => this.child.once('close', resolve));
  }
}

function temporaryFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-ensemble-'));
  t.after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

test('an ensemble restarts a killed member, keeps its data, and stops on a signal', {
  timeout: 120_000,
}, async (t) => {
  const folder = temporaryFolder(t);
  const args = ['--port', '0', '--folder', folder];
  const first = new Run(t, args);
  const [, connectString = '', pid = ''] = await first.until(
    /the ensemble is ready at (\S+) \(process ids: 1=(\d+)/,
  );
  await first.until(/to connect, run: npx meerkat shell -server 127/);
  const [, urls = ''] = await first.until(/consoles: (.*)\n/);
  assert.equal(new Set(urls.split(' ')).size, 3);
  assert.doesNotMatch(first.output, /Meerkat listens|Console:|database loaded|election port/);
  const zk = await connect(connectString, { sessionTimeoutMs: 10_000 });
  await zk.create('/kept', 'yes');
  process.kill(Number(pid), 'SIGKILL');
  await first.until(/ensemble \| member 1 exited \(SIGKILL\), restarting it in 1 s/);
  await first.until(/member 1 exited[\s\S]*member 1 \| .*serves clients/);
  assert.equal((await zk.getData('/kept')).stat.version, 0);
  await zk.close();
  first.child.kill('SIGINT');
  assert.equal(await first.end(), 0);
  assert.match(first.output, /stopping all members[\s\S]*ensemble \| stopped\n/);

  const second = new Run(t, [...args, '--verbose']);
  const [, url = ''] = await second.until(/Console: (\S+)\n/);
  assert.ok((await second.until(/consoles: (.*)\n/))[1]?.includes(url));
  const [, again = ''] = await second.until(/the ensemble is ready at (\S+)/);
  const reader = await connect(again, { sessionTimeoutMs: 10_000 });
  assert.equal(Buffer.from((await reader.getData('/kept')).data ?? []).toString(), 'yes');
  await reader.close();
  second.child.kill('SIGTERM');
  assert.equal(await second.end(), 0);
});

test('a port in use is reported with its number', async (t) => {
  const folder = temporaryFolder(t);
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  t.after(() => server.close());
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  const run = new Run(t, ['--port', String(port), '--members', '1', '--folder', folder]);
  assert.equal(await run.end(), 2);
  assert.match(run.output, new RegExp(`Cannot use port ${port}: it is in use`));
});

test('an invalid number of members is rejected', async (t) => {
  const run = new Run(t, ['--members', '0']);
  assert.equal(await run.end(), 1);
  assert.match(run.output, /Expected a whole number from 1 to 15/);
});
