import type { TestContext } from 'node:test';
import { Ensemble, type EnsembleOptions } from '../ensemble.ts';
import { freePort } from '../ports.ts';
import { type ServerOptions, ServerProcess, type Target } from '../server-process.ts';

/** A standalone server with an admin port. */
export interface AdminServer {
  readonly server: ServerProcess;
  /** `http://127.0.0.1:port`. */
  readonly url: string;
}

/** An ensemble whose Meerkat members have admin ports. */
export interface AdminEnsemble {
  readonly ensemble: Ensemble;
  /** `http://127.0.0.1:port` of a member. */
  readonly urlOf: (id: number) => string;
}

/** Starts a server and waits until it serves. The caller stops it. */
export async function startAdminServer(
  config: ServerOptions['config'] = {},
  target: Target = 'meerkat',
): Promise<AdminServer> {
  const port = await freePort();
  const server = await ServerProcess.start({
    target,
    config: { ...adminKeys(port), ...config },
  });
  return { server, url: `http://127.0.0.1:${port}` };
}

/**
 * Starts an ensemble and waits until it serves. Its `server.N` lines have the client addresses. It
 * is killed after the test.
 */
export async function startAdminEnsemble(
  t: TestContext,
  options: Partial<EnsembleOptions> = {},
): Promise<AdminEnsemble> {
  const { voters = ['meerkat', 'meerkat', 'meerkat'], observers = [] } = options;
  const targets = [...voters, ...observers];
  const ports = await Promise.all(targets.map(() => freePort()));
  const ensemble = await Ensemble.of(t, {
    ...options,
    voters,
    hasClientAddresses: true,
    memberOptions: (id) => ({
      config: targets[id - 1] === 'java' ? {} : adminKeys(ports[id - 1] ?? 0),
    }),
  });
  await ensemble.start();
  return { ensemble, urlOf: (id) => `http://127.0.0.1:${ports[id - 1]}` };
}

/** The keys of zoo.cfg for an admin server on a port of the loopback interface. */
export function adminKeys(port: number): Record<string, string | number> {
  return {
    'admin.enableServer': 'true',
    'admin.serverAddress': '127.0.0.1',
    'admin.serverPort': port,
  };
}
