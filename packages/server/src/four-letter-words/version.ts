import { readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The version of ZooKeeper that Meerkat is compatible with. Clients parse it. */
const zooKeeperVersion = '3.10.0';

let cached: string | null = null;

/**
 * Returns the version in the format that kazoo, Curator and zkServer.sh parse:
 * `3.10.0-meerkat-1.2.3, built on 2026-11-20 19:11 UTC`.
 */
export function fullVersion(): string {
  cached ??= readVersion();
  return cached;
}

function readVersion(): string {
  const description = new URL('../../package.json', import.meta.url);
  const { version } = JSON.parse(readFileSync(description, 'utf8')) as { version: string };
  const built = statSync(fileURLToPath(import.meta.url)).mtime.toISOString();
  const day = built.slice(0, 10);
  const minute = built.slice(11, 16);
  return `${zooKeeperVersion}-meerkat-${version}, built on ${day} ${minute} UTC`;
}
