/**
 * Many ensembles have 0.0.0.0 in each member's own `server.N` line, so that it listens on all its
 * addresses. With `reconfigEnabled`, all members would get the lines of the leader, and lose its
 * address. So an adopted member gets its host in that line, and `quorumListenOnAllIPs`.
 */
import type { ConnectOptions } from '@meerkat/client';
import { isWildcardHost, parseQuorumConfig, type QuorumMember } from '@meerkat/engine';
import { memberChangeLimits } from '../base/limits.ts';
import { formatAddress, type Member } from './manifest.ts';
import { withSession } from './with-session.ts';

export const listenOnAllKey = 'quorumListenOnAllIPs';

export function hasWildcard({ addresses }: QuorumMember): boolean {
  return addresses.some(({ host }) => isWildcardHost(host));
}

/** Returns a line with the host that it has on another member; unchanged if none tells one. */
export async function withKnownHost(
  line: QuorumMember,
  others: readonly Member[],
  options: ConnectOptions,
): Promise<QuorumMember> {
  for (const { host, clientPort } of others) {
    const there = await lineAt(formatAddress(host, clientPort), line.id, options).catch(() => null);
    if (there && !hasWildcard(there)) return withHostOf(there, line);
  }
  return line;
}

/** Returns `line` with the host of `named`. */
export function withHostOf(named: QuorumMember, line: QuorumMember): QuorumMember {
  const addresses = line.addresses.map((own, at) => ({
    ...own,
    host: named.addresses[at]?.host ?? own.host,
  }));
  return { ...line, addresses };
}

/** Says how the operator replaces the wildcard. */
export function wildcardRemedy(file: string): string {
  return `Write the member's host into that line of ${file}, and add ${listenOnAllKey}=true to its zoo.cfg. With reconfigEnabled, restart it with that key, and change the line with reconfig instead`;
}

/** Without reconfigurations, each member shows its clients the lines of its own file. */
async function lineAt(
  server: string,
  id: number,
  options: ConnectOptions,
): Promise<QuorumMember | undefined> {
  const connectTimeoutMs = memberChangeLimits.recordTimeoutMs;
  const { data } = await withSession(server, { ...options, connectTimeoutMs }, (zk) =>
    zk.getConfig(),
  );
  return parseQuorumConfig(Buffer.from(data ?? []).toString()).members.get(id);
}
