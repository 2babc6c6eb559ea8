import { localWording } from '@meerkat/api/text';
import { type AdminClient, AdminError } from '../../admin/admin-client.ts';
import { ExitStatus, type Order, orders, type TopOptions } from '../../admin/options.ts';
import { printFailure } from '../../admin/print-report.ts';
import { FullScreen, type ScreenEvents } from '../../base/terminal/full-screen.ts';
import { joinBlocks, proseLines } from '../../base/terminal/prose.ts';
import { plainStyle } from '../../base/terminal/style.ts';
import { displayOf } from '../../base/terminal/table.ts';
import { printReport } from '../../lookup/admin-options.ts';
import { servingClient } from '../../lookup/find-admin.ts';
import { askTopView, type TopView, topLines } from './top-view.ts';

/** `meerkat top`. Resolves when the user quits. */
export async function runTop(options: TopOptions): Promise<void> {
  if (options.json || !process.stdout.isTTY || !process.stdin.isTTY) {
    return printReport(options, async (client) => {
      const view = await askTopView(client, options.sort);
      return { json: view, exitStatus: ExitStatus.ok, lines: (display) => topLines(view, display) };
    });
  }
  try {
    const quit = new AbortController();
    const client = await servingClient(options, 'read', quit.signal);
    await new LiveTop(options, client, quit, await askTopView(client, options.sort)).run();
  } catch (error) {
    printFailure(error, options);
  }
}

/** Updates a full screen. While no member answers, the last view stays, dimmed. */
class LiveTop implements ScreenEvents {
  readonly #options: TopOptions;
  readonly #client: AdminClient;
  readonly #quit: AbortController;
  readonly #screen = new FullScreen(this);
  #view: TopView;
  #failure: string | null = null;
  #sort: Order;
  #isPaused = false;
  #wake = (): void => {};

  constructor(options: TopOptions, client: AdminClient, quit: AbortController, first: TopView) {
    this.#options = options;
    this.#client = client;
    this.#quit = quit;
    this.#sort = options.sort;
    this.#view = first;
  }

  async run(): Promise<void> {
    const { signal } = this.#quit;
    try {
      while (!signal.aborted) {
        this.#draw();
        await this.#rest();
        if (!this.#isPaused) await this.#update();
      }
    } finally {
      this.#screen.close();
    }
  }

  onKey(key: string): void {
    if (key === 'q') return this.onInterrupt();
    if (key !== 's' && key !== ' ') return;
    this.#isPaused = key === ' ' && !this.#isPaused;
    if (key === 's') this.#sort = orders[orders.indexOf(this.#sort) + 1] ?? 'load';
    this.#wake();
  }

  onResize(): void {
    this.#draw();
  }

  onInterrupt(): void {
    this.#quit.abort();
    this.#wake();
  }

  /** A paused screen is not drawn again, so that its text can be selected. */
  #rest(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#isPaused ? undefined : setTimeout(resolve, this.#options.interval * 1000);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async #update(): Promise<void> {
    try {
      this.#view = await askTopView(this.#client, this.#sort);
      this.#failure = null;
    } catch (error) {
      if (!(error instanceof AdminError)) throw error;
      this.#failure = error.message;
    }
  }

  #draw(): void {
    const display = displayOf(process.stdout);
    const dim = (line: string): string => display.style('dim', line);
    const time = localWording('en', Date.now()).time(this.#view.cluster.nowMs);
    const lines =
      this.#failure === null
        ? topLines(this.#view, display)
        : joinBlocks(
            proseLines(`${this.#failure} The view is from ${time}.`, display, 'red'),
            topLines(this.#view, { ...display, style: plainStyle }).map(dim),
          );
    const keys = `q quit  s sort: ${this.#sort}  space ${this.#isPaused ? 'resume' : 'pause'}`;
    this.#screen.draw(lines, dim(`${keys}  |  ${time}  ${this.#client.url}`));
  }
}
