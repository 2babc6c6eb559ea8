import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Cluster, ClusterBackup } from '@meerkat/api';
import type { DrillEntry } from '@meerkat/archive';
import { readStatus } from '@meerkat/archive/member-files';
import { declareStore } from '@meerkat/cli';
import { connect } from '@meerkat/client';
import { adminKeys } from '../admin/admin-servers.ts';
import { request } from '../admin/http.ts';
import { freePort } from '../ports.ts';
import type { Config, ServerOptions, ServerProcess } from '../server-process.ts';
import { until } from '../until.ts';
import { type ConnectedServer, connectedServer, createZnodes } from './stored-backup.ts';

/** The keys for a backup with short rounds. Declares a folder that exists new, as `set-up` does. */
export function backupKeys(store: string): Config {
  if (existsSync(store)) declareStore(store);
  return { 'backup.store': store, 'backup.interval': '200ms' };
}

/** Starts a standalone server with an admin port, which logs as JSON. */
export async function watchedServer(
  t: TestContext,
  options: ServerOptions,
): Promise<ConnectedServer & { url: string }> {
  const port = await freePort();
  const config = { ...adminKeys(port), ...options.config };
  return { ...(await connectedServer(t, { ...options, config })), url: `http://127.0.0.1:${port}` };
}

/** Waits until the API describes a backup that meets a condition. */
export function untilBackup(
  url: string,
  isMet: (backup: ClusterBackup) => boolean,
  deadlineMs = 60_000,
): Promise<ClusterBackup> {
  let last: ClusterBackup | undefined;
  const find = async () => {
    last = (await request(`${url}/api/v1/cluster`)).json<Cluster>().backup;
    return last !== undefined && isMet(last) && last;
  };
  return until(`the backup meets ${isMet.toString()}`, find, {
    deadlineMs,
    detail: () => JSON.stringify(last),
  });
}

/** Writes through a member, and waits until its own archiver knows that the store has the write. */
export async function writeAndStore(member: ServerProcess): Promise<number> {
  const zk = await connect(member.connectString, { sessionTimeoutMs: 60_000 });
  const zxid = await createZnodes(zk, 3);
  await zk.close();
  await untilStored(member, zxid);
  return zxid;
}

/** Waits until the archiver of a member reports a transaction as stored. */
export async function untilStored(member: ServerProcess, zxid: number): Promise<void> {
  await member.until(`has stored ${zxid}`, async () => {
    const status = readStatus(member.dataDirectory);
    return status?.problem === null && (status.storedZxid ?? -1) >= zxid;
  });
}

/** Waits for a line in the log of a server. */
export async function untilLine(server: ServerProcess, pattern: RegExp): Promise<void> {
  await server.until(`logs ${pattern}`, async () => pattern.test(server.log));
}

/** The process ids of the archivers that a server has started. */
export function archiverIds({ log }: ServerProcess): number[] {
  return [...log.matchAll(/archiverPid"?[:=](\d+)/g)].map(([, id]) => Number(id));
}

/** Whether a process runs. An orphan may stay a zombie in a container. */
export function isAlive(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

/** The entries in `drills/` of a folder without encryption, oldest first. */
export function drillEntries(store: string): DrillEntry[] {
  const folder = join(store, 'drills');
  return readdirSync(folder)
    .sort()
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as DrillEntry);
}

/** The names of all objects in a folder. */
export function objectsOf(store: string): string[] {
  return readdirSync(store, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('.'))
    .sort();
}
