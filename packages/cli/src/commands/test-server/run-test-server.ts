import { errorText } from '@meerkat/protocol';
import { TestServerKeys, TestServerWords } from '@meerkat/server/kit';
import { TestEnsemble, type TestEnsembleOptions } from '@meerkat/testing';
import type { HookOption } from '@meerkat/testing/hooks';
import { ControlServer } from './control-server.ts';
import { findNpxParent } from './npx-starter.ts';
import { watchParent } from './parent-watch.ts';

/** The options of `meerkat test-server`. */
export interface TestServerOptions {
  readonly members: number;
  readonly storage: 'memory' | 'directory';
  readonly clock: 'real' | 'manual';
  /** In ms. */
  readonly tickTime: number;
  /** In ms. */
  readonly electionHold?: number;
  readonly sessionTimeout?: { readonly minMs: number; readonly maxMs: number };
  /** The client port of the first member; 0 chooses free ones. */
  readonly port: number;
  /** Values by their keys in zoo.cfg. */
  readonly define?: Readonly<Record<string, string>>;
  /** The HTTP port; 0 chooses a free one. */
  readonly controlPort: number;
  /** A process besides the parent that the server exits with. */
  readonly parent?: number;
}

/**
 * Runs an ensemble for tests until it is stopped or its parent exits: `meerkat test-server`.
 *
 * @returns the exit code: 0 when it was stopped, 1 when it could not start
 */
export async function runTestServer(options: TestServerOptions): Promise<number> {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const end = (): void => resolve();
  // First, because the parent may exit during the start.
  watchParent(end, options.parent ?? findNpxParent());
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.once(signal, end);
  try {
    await serve(await TestEnsemble.start(ensembleOf(options)), options.controlPort, end, ended);
    return 0;
  } catch (error) {
    process.stderr.write(`${messageOf(error, options.controlPort)}\n`);
    return 1;
  }
}

/** Reads the keys, and prints the warnings about them. */
function ensembleOf(options: TestServerOptions): TestEnsembleOptions & HookOption {
  const { members, storage, clock, sessionTimeout, port, define = {} } = options;
  const read = new TestServerKeys(define, { port, tickTimeMs: options.tickTime });
  for (const warning of read.warnings) process.stderr.write(`${warning}\n`);
  const { config } = read;
  const firstPort = config.listener.port ?? 0;
  const portMax = 65_536 - members;
  if (firstPort > 0 && firstPort > portMax) {
    throw new Error(
      `Cannot start ${members} members: the port is ${firstPort}, expected at most ${portMax}, because each has the next one`,
    );
  }
  return {
    members,
    storage,
    clock,
    tickTimeMs: config.replica.tickTimeMs,
    ...(options.electionHold !== undefined && { electionHoldMs: options.electionHold }),
    ...(sessionTimeout && {
      minSessionTimeoutMs: sessionTimeout.minMs,
      maxSessionTimeoutMs: sessionTimeout.maxMs,
    }),
    hooks: {
      firstPort,
      configure: (member) => read.configure(member),
      createWords: (member) => new TestServerWords(config, member),
    },
  };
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
  process.stdout.write(
    `${JSON.stringify({ connectString, controlUrl, pid: process.pid, members })}\n`,
  );
}

function messageOf(error: unknown, controlPort: number): string {
  const { code, port } = error as NodeJS.ErrnoException & { port?: number };
  if (port === undefined) return errorText(error);
  const cause = code === 'EADDRINUSE' ? 'it is in use' : errorText(error);
  const option = port === controlPort ? '--control-port' : '--port';
  return `Cannot listen on port ${port}: ${cause}. Use another ${option}`;
}
