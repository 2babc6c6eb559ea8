/**
 * Tells whether addresses lead to the same ensemble. Different ones may, through a load balancer or
 * a forwarded port, so the ensemble is asked before a command is refused.
 */
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { AnySession, type Cluster } from '@meerkat/api';
import { connect, type ZooKeeper } from '@meerkat/client';
import { hex } from '@meerkat/shell';
import { AdminClient, AdminError, type AdminTarget } from '../admin/admin-client.ts';
import { serves } from '../admin/members.ts';
import { parseHosts } from '../base/dial.ts';
import { dialPort } from '../base/dial-port.ts';
import { cliLimits } from '../base/limits.ts';
import { itemsOf } from './address-sources.ts';
import type { Target } from './target.ts';
import { addressesOfMember, findMemberFile } from './this-member.ts';
import { warnOnce } from './warn-once.ts';

/** Returns the zoo.cfg of the member on this machine, if it is one of the target's ensemble. */
export async function localMemberOf(target: Target): Promise<string | undefined> {
  if (target.memberFile !== undefined) return target.memberFile;
  const file = findMemberFile();
  if (file === undefined || target.source === undefined) return file;
  const own = await addressesOfMember(file);
  return (await overlap(own.join(), target.source.server ?? '', 2181)) ? file : undefined;
}

/**
 * How an admin server came to stand beside client addresses: the user has typed both, its port is a
 * guess, or a file or a member has stated it.
 */
export type Pairing = 'typed' | 'guessed' | 'stated';

/**
 * Returns the check that an admin server belongs to client addresses. It does if it lists one of
 * them, or if it knows a session that was opened there. Without a session, the ports decide.
 */
export function memberCheck(
  target: Target,
  pairing: Pairing,
  isRead: boolean,
  server: string = target.server ?? 'localhost:2181',
): Check {
  const check: Check = async (origin, cluster, auth) => {
    const addresses = addressesOf(cluster);
    // Every standalone server may call itself localhost:2181.
    if (addresses.length > 1 && (await overlap(addresses.join(), server, 2181))) return;
    const [adminHost, clientHosts] = [new URL(origin).hostname, itemsOf(server).map(hostOf)];
    // A stated port becomes wrong when another ensemble of the same machine takes it.
    if (pairing === 'stated' && !(await overlap(clientHosts.join(), adminHost, 2181))) return;
    const hosts = pairing === 'guessed' ? clientHosts : [adminHost];
    const ports = addresses.flatMap((one) => hosts.map((host) => `${host}:${portOf(one, 2181)}`));
    const isLikely =
      (addresses.length === 0 && pairing !== 'typed') ||
      (await overlap([...addresses, ...ports].join(), server, 2181));
    if (isRead && isLikely) return;
    // A member without a quorum knows no new session.
    const isServing = serves(cluster);
    const isKnown = isServing ? await knowsSession(target, server, origin, auth) : undefined;
    if (isKnown ?? isLikely) return;
    const message = `${origin} may belong to another ensemble than ${server}: its members are ${addresses.join() || 'unknown'}.`;
    // The client ports may be forwarded, or be those for TLS.
    const mayRead = isRead && isKnown === undefined && (pairing === 'stated' || !isServing);
    if (!mayRead || !(await isAnyListening(server)))
      throw new AdminError({ code: 'OTHERENSEMBLE', message, hint: hints[pairing] });
    if (isServing || pairing !== 'stated') warnOnce(message);
  };
  // A command may have several clients of an origin.
  const verdicts = new Map<string, Promise<void>>();
  return (origin, ...rest) => {
    const verdict = verdicts.get(origin) ?? check(origin, ...rest);
    verdicts.set(origin, verdict);
    return verdict;
  };
}

type Check = NonNullable<AdminTarget['check']>;

const hints = {
  typed: 'Name the members of one ensemble with --server and --url.',
  guessed: 'Name the admin server with --url.',
  stated: 'Start the members with an admin port of their own, or name the admin server with --url.',
};

/** Returns a client of admin servers that waits only briefly. */
export function adminOf(
  { tls, auth }: Pick<Target, 'tls' | 'auth'>,
  urls: string[],
  check?: Check,
): AdminClient {
  const timeoutMs = cliLimits.otherMembersTimeoutMs;
  return new AdminClient({ urls, tls, auth, timeoutMs, ...(check && { check }) });
}

function addressesOf(cluster: Cluster | undefined): string[] {
  return cluster?.members.flatMap(({ address }) => address ?? []) ?? [];
}

/** Returns undefined if there is no session, or if the admin server does not tell. */
function knowsSession(
  target: Target,
  server: string,
  origin: string,
  auth: string | undefined,
): Promise<boolean | undefined> {
  return asClient(target, server, (zk) =>
    adminOf({ tls: target.tls, auth }, [origin])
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
  server: string,
  ask: (zk: ZooKeeper) => Promise<T>,
): Promise<T | undefined> {
  const timeoutMs = cliLimits.otherMembersTimeoutMs;
  const limits = { connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs };
  const open = async () =>
    connect(server.replace(/\/.*/, ''), { ...target.clientOptions(false), ...limits });
  const zk = await open().catch(() => undefined);
  const answer = await (zk && ask(zk).catch(() => undefined));
  await zk?.close();
  return answer;
}

/** Whether two lists with commas have an address in common, under whichever host name. */
async function overlap(first: string, second: string, defaultPort: number): Promise<boolean> {
  const [a, b] = [first, second].map((list) =>
    itemsOf(list.replace(/\w+:\/\/|\/[^,]*/g, '').toLowerCase()),
  ) as [string[], string[]];
  const pairs = a.flatMap((one) => {
    const port = portOf(one, defaultPort);
    return b
      .filter((other) => port === portOf(other, defaultPort))
      .map((other) => [hostOf(one), hostOf(other)]);
  });
  if (pairs.some((hosts) => hosts[0] === hosts[1])) return true;
  const matches = pairs.map(async (hosts) => {
    const [ours = [], theirs = []] = await Promise.all(hosts.map(machinesOf));
    return ours.some((each) => theirs.includes(each));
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
