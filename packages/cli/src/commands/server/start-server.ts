import type { RunServerOptions } from '@meerkat/server';
import { ignoredSignals } from '../../base/daemon.ts';
import { commandName, launcherArguments } from '../../base/invocation.ts';

/** Runs `meerkat server`, and ends the process with its exit code. */
export async function startServer(args: string[], options: RunServerOptions = {}): Promise<never> {
  const { runServer } = await import('@meerkat/server/run-server');
  if (process.geteuid?.() === 0) {
    const { leaveRoot } = await import('../../machine/leave-root.ts');
    try {
      leaveRoot(args, options.define);
    } catch (error) {
      process.stderr.write(`${(error as Error).message}\n`);
      process.exit(2);
    }
  }
  const launcher = launcherArguments;
  process.exit(await runServer(args, { ...options, commandName, launcher, ignoredSignals }));
}
