import type { RunServerOptions } from '@meerkat/server';
import { ignoredSignals } from '../../base/daemon.ts';
import { commandName, launcherArguments } from '../../base/invocation.ts';

/** Runs `meerkat server`, and ends the process with its exit code. */
export async function startServer(args: string[], options: RunServerOptions = {}): Promise<never> {
  const { runServer } = await import('@meerkat/server/run-server');
  const root = process.geteuid?.() === 0 ? await import('../../machine/leave-root.ts') : null;
  const onStart: RunServerOptions['onStart'] = (dataPathsOf) => {
    try {
      root?.leaveRoot(args, dataPathsOf);
    } catch (error) {
      process.stderr.write(`${(error as Error).message}\n`);
      process.exit(2);
    }
  };
  const own = { commandName, launcher: launcherArguments, ignoredSignals, onStart };
  process.exit(await runServer(args, { ...options, ...own }));
}
