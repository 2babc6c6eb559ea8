import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { TestContext } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { track } from '../child-processes.ts';
import { repositoryRoot } from '../paths.ts';
import { until } from '../until.ts';

/** The PATH with `meerkat`. */
export const pathWithMeerkat = `${repositoryRoot}node_modules/.bin:${process.env.PATH}`;

/** A command in a real terminal with colours. Needs the peer `util-linux`. */
export class PseudoTerminal {
  /** The exit code. */
  readonly exited: Promise<number | null>;
  /** All output, with its escape sequences. */
  raw = '';
  readonly #child: ChildProcessWithoutNullStreams;
  #isClosed = false;
  #position = 0;

  constructor(t: TestContext, command: string, variables: Readonly<Record<string, string>> = {}) {
    const env = { PATH: pathWithMeerkat, SHELL: '/bin/sh', TERM: 'xterm-256color', ...variables };
    const line = `stty cols 160 rows 50; exec ${command}`;
    this.#child = track(spawn('script', ['-qefc', line, '/dev/null'], { env }));
    this.#child.stdout.setEncoding('utf8').on('data', (text) => (this.raw += text));
    this.exited = new Promise((resolve) => {
      this.#child.once('close', (code) => {
        this.#isClosed = true;
        resolve(code);
      });
    });
    t.after(() => this.#child.kill('SIGKILL'));
  }

  /** Types keys, and waits until the text after the previous match matches `expected`. */
  async type(keys: string, expected = /^/): Promise<void> {
    this.#child.stdin.write(keys);
    await this.expect(expected);
  }

  /** Waits until the text after the previous match matches `expected`. */
  async expect(expected: RegExp): Promise<void> {
    const text = (): string =>
      stripVTControlCharacters(this.raw).replaceAll('\r', '').slice(this.#position);
    await until(String(expected), () => this.#isClosed || expected.test(text()), { detail: text });
    const match = expected.exec(text()) ?? assert.fail(`ended without ${expected}:\n${text()}`);
    this.#position += match.index + match[0].length;
  }
}
