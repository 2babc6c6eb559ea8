import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Ensemble, type EnsembleOptions } from '../../harness/ensemble.ts';
import { quietPort } from '../../harness/ports.ts';
import { type ServerOptions, ServerUnderTest } from '../../harness/server-under-test.ts';

/** A standalone server with an admin port. */
export interface AdminServer {
  readonly server: ServerUnderTest;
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
export async function startAdminServer(config: ServerOptions['config'] = {}): Promise<AdminServer> {
  const port = await quietPort();
  const server = await ServerUnderTest.start({
    target: 'meerkat',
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
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'], ...options });
  const ports = new Map<number, number>();
  for (const { id, kind, place } of ensemble.members) {
    const port = await quietPort();
    ports.set(id, port);
    const file = join(place.directory, 'zoo.cfg');
    const keys = Object.entries(adminKeys(port)).map((entry) => entry.join('='));
    const text = readFileSync(file, 'utf8')
      .replace(/^server\.(\d+)=.*/gm, (line, n) => `${line};${ensemble.member(+n).connectString}`)
      .replace('admin.enableServer=false', (line) => (kind === 'java' ? line : keys.join('\n')));
    writeFileSync(file, text);
  }
  await ensemble.start();
  return { ensemble, urlOf: (id) => `http://127.0.0.1:${ports.get(id)}` };
}

/** The keys of zoo.cfg for an admin server on a port of the loopback interface. */
export function adminKeys(port: number): Record<string, string | number> {
  return {
    'admin.enableServer': 'true',
    'admin.serverAddress': '127.0.0.1',
    'admin.serverPort': port,
  };
}
