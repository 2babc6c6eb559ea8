import { spawn } from 'node:child_process';
import { startPlaygroundServer } from './playground-server.ts';

/** The options of `meerkat playground`. */
export interface PlaygroundOptions {
  readonly seed?: number;
  /** A link of a playground at any address, or only its fragment. */
  readonly link?: string;
  /** 0 chooses a free port. */
  readonly port: number;
  /** Whether to start a browser. */
  readonly open: boolean;
  /** The URL of a folder with a build. Default: the installed build. */
  readonly folder?: string;
}

/**
 * Serves the playground until a signal arrives.
 *
 * @returns the exit code: 0 when it was stopped, 1 when it could not start
 */
export async function runPlayground(options: PlaygroundOptions): Promise<number> {
  const { seed, link = '', port, open } = options;
  const stopped = new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.once(signal, resolve);
  });
  try {
    const server = await startPlaygroundServer(port, options.folder);
    const url = new URL(server.url);
    url.hash = seed === undefined ? link.replace(/^(https?:[^#]*)?#?/, '') : `seed=${seed}`;
    process.stdout.write(`The playground is at ${url.href}\nPress Ctrl-C to stop.\n`);
    if (open) openBrowser(url);
    await stopped;
    await server.close();
    return 0;
  } catch (error) {
    process.stderr.write(`Cannot serve the playground: ${reasonOf(error, port)}\n`);
    return 1;
  }
}

function reasonOf(error: unknown, port: number): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'EADDRINUSE' ? `port ${port} is in use. Use another --port` : message;
}

/**
 * Opens `url` with the program in the variable `BROWSER`, or in the default browser. No shell sees
 * the address, and the browser outlives this process.
 */
function openBrowser(url: URL): void {
  const onFailure = () =>
    process.stderr.write('Cannot start a browser: open the address yourself.\n');
  const [program, ...args] = opener();
  spawn(program, [...args, url.href], { stdio: 'ignore', detached: true })
    .once('error', onFailure)
    .once('exit', (code) => {
      if (code !== 0) onFailure();
    })
    .unref();
}

function opener(): [string, ...string[]] {
  const { BROWSER } = process.env;
  if (BROWSER) return [BROWSER];
  if (process.platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler'];
  return [process.platform === 'darwin' ? 'open' : 'xdg-open'];
}
