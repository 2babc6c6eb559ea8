import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { LockList } from '@meerkat/api';
import { adminKeys } from '../admin/admin-servers.ts';
import type { Ensemble, EnsembleOptions } from '../ensemble.ts';
import { runMeerkatOk } from '../meerkat.ts';
import { freePort } from '../ports.ts';
import { parseConfig, type Target } from '../server-process.ts';

/** An election of an application, with the names of its leader and its standbys. */
export interface NamedElection {
  readonly layout: string;
  readonly leader: string;
  readonly standbys: readonly string[];
}

/** Gives three members of Meerkat the admin servers that `meerkat locks` asks. */
export async function withAdminServers(
  target: Target,
): Promise<Pick<EnsembleOptions, 'memberOptions'>> {
  if (target === 'java') return {};
  const ports = await Promise.all([freePort(), freePort(), freePort()]);
  return { memberOptions: (id) => ({ config: adminKeys(ports[id - 1] ?? 0) }) };
}

/** Checks that `meerkat locks` shows only this election. The control has no such command. */
export async function assertNamed(ensemble: Ensemble, expected: NamedElection): Promise<void> {
  const member = await ensemble.leader();
  if (member.target === 'java') return;
  const config = parseConfig(readFileSync(member.configPath, 'utf8').split('\n'));
  const url = `http://127.0.0.1:${config['admin.serverPort']}`;
  const { stdout } = await runMeerkatOk(['locks', '--url', url, '--timeout', '60', '--json']);
  const elections = (JSON.parse(stdout) as LockList).locks.map(({ layout, holders, waiters }) => ({
    layout,
    leader: holders.map(({ label }) => label).join(),
    standbys: waiters.map(({ label }) => label),
  }));
  assert.deepEqual(elections, [expected]);
}
