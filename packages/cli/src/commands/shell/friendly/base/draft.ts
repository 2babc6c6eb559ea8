import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { CliError } from '@meerkat/shell';
import { isJson } from './data-text.ts';

/** A text for the user's editor, in a temporary directory that other users cannot read. */
export class Draft {
  /** Its name has no part of the znode's, because it is passed through a shell. */
  readonly file: string;
  readonly #original: string;

  constructor(text: string) {
    const directory = mkdtempSync(join(tmpdir(), 'meerkat-edit-'));
    this.file = join(directory, isJson(text) ? 'data.json' : 'data.txt');
    this.#original = text;
    writeFileSync(this.file, text);
  }

  /**
   * Runs `$VISUAL` or `$EDITOR` and returns the content. Editors end the last line, so that line
   * feed is removed unless the original had one.
   *
   * @throws CliError when the editor fails
   */
  async edit(): Promise<Buffer> {
    const { VISUAL, EDITOR } = process.env;
    const editor = VISUAL || EDITOR || (process.platform === 'win32' ? 'notepad' : 'vi');
    const child = spawn(`${editor} "${this.file}"`, { shell: true, stdio: 'inherit' });
    await once(child, 'exit');
    if (child.exitCode !== 0) {
      const status = child.exitCode ?? child.signalCode;
      throw new CliError(
        `Not saved: the editor ended with status ${status}. $VISUAL or $EDITOR chooses it.`,
      );
    }
    const bytes = readFileSync(this.file);
    return bytes.at(-1) === 0x0a && !this.#original.endsWith('\n') ? bytes.subarray(0, -1) : bytes;
  }

  delete(): void {
    rmSync(dirname(this.file), { recursive: true, force: true });
  }
}
