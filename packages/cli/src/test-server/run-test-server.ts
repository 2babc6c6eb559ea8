import { errorText } from '@meerkat/protocol';
import { TestEnsemble, type TestEnsembleOptions } from '@meerkat/testing';
import { ControlServer } from './control-server.ts';
import { findNpxParent } from './npx-starter.ts';
import { watchParent } from './parent-watch.ts';

/** The options of `meerkat test-server`. */
export interface TestServerOptions {
  readonly ensemble: TestEnsembleOptions;
  /** The HTTP port; 0 chooses a free one. */
  readonly controlPort: number;
  /** A process besides the parent that the server exits with; null for none. */
  readonly parentPid: number | null;
}

/**
 * Runs an ensemble for tests until it is stopped or its parent exits: `meerkat test-server`.
 *
 * @returns the exit code: 0 when it was stopped, 1 when it could not start
 */
export async function runTestServer(options: TestServerOptions): Promise<number> {
  let end: () => void = () => {};
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  // First, because the parent may exit during the start.
  const unwatch = watchParent(end, options.parentPid ?? findNpxParent());
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.once(signal, end);
  try {
    await serve(await TestEnsemble.start(options.ensemble), options.controlPort, end, ended);
    return 0;
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`);
    return 1;
  } finally {
    unwatch();
  }
}

async function serve(
  ensemble: TestEnsemble,
  controlPort: number,
  end: () => void,
  ended: Promise<void>,
): Promise<void> {
  const control = new ControlServer(ensemble, end);
  try {
    printConnectionInfo(ensemble, await control.listen(controlPort));
    await ended;
  } finally {
    await control.close();
    await ensemble.close();
  }
}

/** Prints the JSON line that tells programs how to use the server. */
function printConnectionInfo(ensemble: TestEnsemble, controlPort: number): void {
  const members = ensemble.members.map(({ index, address }) => ({ index, address }));
  const { connectString } = ensemble;
  const controlUrl = `http://127.0.0.1:${controlPort}`;
  // The reader may have exited, which `watchParent` detects.
  process.stdout.on('error', () => {});
  process.stdout.write(
    `${JSON.stringify({ connectString, controlUrl, pid: process.pid, members })}\n`,
  );
}

function messageOf(error: unknown): string {
  const { code, port } = error as NodeJS.ErrnoException & { port?: number };
  if (code === 'EADDRINUSE')
    return `Cannot listen on port ${port}: it is in use. Use another --control-port`;
  return errorText(error);
}
