/**
 * Tells whether addresses lead to the same ensemble. Different ones may, through a load balancer or
 * a forwarded port, so the ensemble is asked before a command is refused.
 */
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { AnySession, Cluster } from '@meerkat/api';
import { connect, type ZooKeeper } from '@meerkat/client';
import { hex } from '@meerkat/shell';
import { AdminClient, AdminError, type AdminTarget } from '../admin/admin-client.ts';
import { parseHosts } from '../base/dial.ts';
import { dialPort } from '../base/dial-port.ts';
import { cliLimits } from '../base/limits.ts';
import { type AddressSource, itemsOf } from './address-sources.ts';
import type { Target } from './target.ts';
import { warnOnce } from './warn-once.ts';

/** Whether another source has an address of the target, or of a member in its configuration. */
export async function isSameEnsemble(target: Target, other: AddressSource): Promise<boolean> {
  const { server, url } = target.source ?? {};
  if (!server) {
    if (await overlap(url ?? '', other.url ?? '', 8080)) return true;
    const admin = adminOf(target, target.adminUrls());
    const cluster = await admin.get('/cluster', Cluster).catch(() => undefined);
    return overlap(addressesOf(cluster).join(), other.server ?? '', 2181);
  }
  // The command does not use the admin servers of a later source.
  if (!other.server) return true;
  if (await overlap(server, other.server, 2181)) return true;
  const config = await asClient(target, async (zk) =>
    Buffer.from((await zk.getConfig()).data ?? []).toString(),
  );
  const lines = (config ?? '').matchAll(/^server\.\d+=(\[.*?]|[^:]+)[^;\n]*(?:;(?:.*:)?(\d+))?/gm);
  // A line without a client port stands for all ports of its host, unless that is this machine.
  const members = [...lines].map(([, host, port = '0']) => `${host}:${port}`);
  return overlap(members.join(), other.server, 2181);
}

/**
 * Checks that an admin server belongs to the client addresses of a target. It does if it lists one
 * of them, or if it knows a session that was opened there. Without a session, the ports decide.
 *
 * @param isGuessed whether its host was taken from those addresses
 * @throws AdminError
 */
export async function requireMemberOf(
  target: Target,
  origin: string,
  cluster: Cluster,
  { isGuessed, isRead }: { readonly isGuessed: boolean; readonly isRead: boolean },
): Promise<void> {
  const { server = 'localhost:2181' } = target;
  const addresses = addressesOf(cluster);
  // Every standalone server may call itself localhost:2181.
  if (addresses.length > 1 && (await overlap(addresses.join(), server, 2181))) return;
  const hosts = isGuessed ? itemsOf(server).map(hostOf) : [new URL(origin).hostname];
  const ports = addresses.flatMap((each) => hosts.map((host) => `${host}:${portOf(each, 2181)}`));
  const isLikely =
    (addresses.length === 0 && isGuessed) ||
    (await overlap([...addresses, ...ports].join(), server, 2181));
  if (isRead && isLikely) return;
  const isKnown = await knowsSession(target, origin);
  if (isKnown ?? isLikely) return;
  const message = `${origin} may belong to another ensemble than ${server}: its members are ${addresses.join() || 'unknown'}.`;
  // A member behind a forwarded port gives no session while it has no quorum.
  if (isRead && isKnown === undefined && (await isAnyListening(server))) return warnOnce(message);
  const hint = isGuessed
    ? 'Name the admin server with --url.'
    : 'Name the members of one ensemble with --server and --url.';
  throw new AdminError({ code: 'OTHERENSEMBLE', message, hint });
}

/** Returns a client of admin servers that waits only briefly. */
export function adminOf(target: Target, urls: string[], check?: AdminTarget['check']): AdminClient {
  const { tls, auth } = target;
  const timeoutMs = cliLimits.otherMembersTimeoutMs;
  return new AdminClient({ urls, tls, auth, timeoutMs, ...(check && { check }) });
}

function addressesOf(cluster: Cluster | undefined): string[] {
  return cluster?.members.flatMap(({ address }) => address ?? []) ?? [];
}

/** Returns undefined if there is no session, or if the admin server does not tell. */
function knowsSession(target: Target, origin: string): Promise<boolean | undefined> {
  return asClient(target, (zk) =>
    adminOf(target, [origin])
      .get(`/sessions/${hex(zk.sessionId)}`, AnySession)
      .then(
        () => true,
        (error: AdminError) => (error.code === 'UNKNOWNSESSION' ? false : undefined),
      ),
  );
}

async function isAnyListening(server: string): Promise<boolean> {
  const dials = parseHosts(server.replace(/\/.*/, '')).map((each) =>
    dialPort(each, cliLimits.otherMembersTimeoutMs),
  );
  return (await Promise.all(dials)).includes(null);
}

/** Returns undefined after any failure: then nothing shows that the ensembles are the same. */
async function asClient<T>(
  target: Target,
  ask: (zk: ZooKeeper) => Promise<T>,
): Promise<T | undefined> {
  const server = (target.server ?? 'localhost:2181').replace(/\/.*/, '');
  const timeoutMs = cliLimits.otherMembersTimeoutMs;
  const options = {
    ...target.clientOptions(false),
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
  };
  const zk = await connect(server, options).catch(() => undefined);
  const answer = await (zk && ask(zk).catch(() => undefined));
  await zk?.close();
  return answer;
}

async function overlap(first: string, second: string, defaultPort: number): Promise<boolean> {
  const [a, b] = [first, second].map((list) =>
    itemsOf(list.replace(/\w+:\/\/|\/[^,]*/g, '').toLowerCase()),
  ) as [string[], string[]];
  const pairs = a.flatMap((one) => {
    const port = portOf(one, defaultPort);
    return b
      .filter((other) => port === 0 || port === portOf(other, defaultPort))
      .map((other) => ({ port, hosts: [hostOf(one), hostOf(other)] }));
  });
  if (pairs.some(({ port, hosts }) => port !== 0 && hosts[0] === hosts[1])) return true;
  const matches = pairs.map(async ({ port, hosts }) => {
    const [ours = [], theirs = []] = await Promise.all(hosts.map(machinesOf));
    return ours.some((each) => theirs.includes(each) && (port !== 0 || each !== 'local'));
  });
  return (await Promise.all(matches)).includes(true);
}

/** Returns the addresses of a host, with `local` for those of this machine. */
async function machinesOf(host: string): Promise<string[]> {
  const unresolved = [{ address: host }];
  const found = await Promise.race([
    lookup(host.replace(/^\[|]$/g, ''), { all: true }).catch(() => unresolved),
    delay(cliLimits.otherMembersTimeoutMs, unresolved, { ref: false }),
  ]);
  const own = Object.values(networkInterfaces()).flatMap((all) =>
    all?.map(({ address }) => address),
  );
  return found.flatMap(({ address }) => [
    own.includes(address) ? 'local' : address,
    ...(/^(localhost|127\.|\[::1])/.test(host) ? [] : [host]),
  ]);
}

function hostOf(address: string): string {
  return address.replace(/\/.*/, '').replace(/:\d+$/, '');
}

function portOf(address: string, defaultPort: number): number {
  return Number(/:(\d+)$/.exec(address)?.[1] ?? defaultPort);
}
