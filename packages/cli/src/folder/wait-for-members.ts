import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { tlsDialerOf } from '@meerkat/client';
import { askWord } from '@meerkat/server/members';
import { parseProperties } from '@meerkat/shell';
import { type HostAndPort, parseHosts } from '../base/dial.ts';
import { readPem } from '../base/read-text.ts';
import { certificatesIn } from './certificates.ts';
import { InitError, reasonOf } from './init-error.ts';
import type { InitFolder } from './init-folder.ts';
import { formatAddress } from './manifest.ts';
import { memberStores } from './member-files.ts';

const pollIntervalMs = 250;

/**
 * Waits until every member serves clients and has loaded the certificates and authorities that the
 * folder has for it. Members report their fingerprints in the four-letter word `conf`.
 *
 * @param onProgress called with a line about a member whenever its state changes
 * @throws InitError when the time is over
 */
export async function waitForMembers(
  folder: InitFolder,
  timeoutMs: number,
  onProgress: (line: string) => void,
): Promise<void> {
  const { members } = await folder.readManifest();
  const addresses = parseHosts(await folder.server());
  const deadlineMs = performance.now() + timeoutMs;
  let reported: readonly string[] = [];
  for (;;) {
    const problems = await Promise.all(
      members.map(({ id }, index) => findProblem(folder, id, addresses[index])),
    );
    const lines = members.map(({ id }, index) => `zk${id} ${problems[index] ?? 'is ready'}`);
    for (const line of lines) if (!reported.includes(line)) onProgress(line);
    reported = lines;
    const late = lines.filter((_, index) => problems[index] !== null);
    if (late.length === 0) return;
    if (performance.now() >= deadlineMs) {
      throw new InitError(
        `Cannot finish this step: ${late.join('; ')}. Check that each member runs and has its files, then run the same command again`,
      );
    }
    await delay(pollIntervalMs);
  }
}

/** Returns null when the member is ready. */
async function findProblem(
  folder: InitFolder,
  id: number,
  address: HostAndPort | undefined,
): Promise<string | null> {
  if (address === undefined) return 'has no address in --server';
  const place = formatAddress(address.host, address.port);
  let settings: Map<string, string>;
  try {
    const dial = await tlsDialerOf(folder.superuserTls);
    settings = parseProperties(await askWord(dial(address), 'conf'));
  } catch (error) {
    return `cannot be reached at ${place} (${reasonOf(error)})`;
  }
  const serverId = settings.get('serverId');
  if (serverId === undefined) return 'has no leader, refuses the superuser, or does not allow conf';
  if (serverId !== String(id)) return `is not the member at ${place}`;
  const stale: string[] = [];
  for (const stores of memberStores) {
    for (const store of ['keyStore', 'trustStore'] as const) {
      // A rebuilt folder has no keys before its first renewal.
      if (!existsSync(folder.member(id, stores[store]))) continue;
      const loaded = settings.get(`${stores.prefix}${store}.fingerprints`);
      const written = fingerprintsOf(folder.member(id, stores[store]));
      if (loaded !== written) stale.push(stores[store]);
    }
  }
  return stale.length === 0 ? null : `has not loaded ${stale.join(', ')}`;
}

function fingerprintsOf(path: string): string {
  const text = readPem(path);
  return certificatesIn(text)
    .map((block) => new X509Certificate(block).fingerprint256)
    .join(',');
}
