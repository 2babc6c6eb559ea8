/** The events of a full screen. */
export interface ScreenEvents {
  onKey(key: string): void;
  onResize(): void;
  /** Ctrl-C, a signal, or the end of the input. The receiver has to close the screen. */
  onInterrupt(): void;
}

/** The whole terminal of the process. Closing it restores the previous contents and modes. */
export class FullScreen {
  readonly #removers: (() => void)[] = [];

  constructor(events: ScreenEvents) {
    const { stdin, stdout } = process;
    stdin.setRawMode(true).setEncoding('utf8');
    this.#listen(stdin, 'data', (keys) => {
      for (const key of keys) {
        if (key === controlC) events.onInterrupt();
        else events.onKey(key);
      }
    });
    this.#listen(stdout, 'resize', () => events.onResize());
    this.#listen(stdin, 'end', () => events.onInterrupt());
    for (const name of ['SIGINT', 'SIGTERM'])
      this.#listen(process, name, () => events.onInterrupt());
    stdout.write(enter);
  }

  /** Replaces the contents. Lines that do not fit above the footer are left out. */
  draw(lines: readonly string[], footer: string): void {
    const { stdout } = process;
    const body = Array.from({ length: (stdout.rows || 24) - 1 }, (_, row) => lines[row] ?? '');
    stdout.write(home + [...body, footer].map((line) => eraseLine + line).join('\n'));
  }

  close(): void {
    for (const remove of this.#removers) remove();
    process.stdout.write(leave);
    process.stdin.setRawMode(false).pause();
  }

  #listen(source: NodeJS.EventEmitter, event: string, listener: (text: string) => void): void {
    source.on(event, listener);
    this.#removers.push(() => source.off(event, listener));
  }
}

/** The alternate screen, without cursor and without wrapping of long lines. */
const enter = '\x1b[?1049h\x1b[?25l\x1b[?7l';
const leave = '\x1b[?7h\x1b[?25h\x1b[?1049l';
const home = '\x1b[H';
const eraseLine = '\x1b[2K';
const controlC = '\x03';
