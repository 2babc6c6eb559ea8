/**
 * Locks the machines of removed and replaced members out. Their certificates stay valid, so a rule
 * blocks them by the name of their keys, which all certificates of one machine have.
 */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:tls';
import type { ZooKeeper } from '@meerkat/client';
import type { QuorumConfig } from '@meerkat/engine';
import { changeRules, readRules, withRule } from '@meerkat/server';
import {
  keysOf,
  memberClient,
  ownerUri,
  removedClients,
  unnamedKeys,
} from '@meerkat/server/members';
import type { Change } from '../base/change.ts';
import { commandLine } from '../base/command-line.ts';
import { memberChangeLimits } from '../base/limits.ts';
import { readPem } from '../base/read-text.ts';
import { InitError } from './init-error.ts';
import type { InitFolder } from './init-folder.ts';
import { keysNameOf, listedOf, type Manifest, type Member } from './manifest.ts';

/**
 * Adds the missing rules for the members that have left.
 *
 * @param manifests the present one, and others that may know further removals
 */
export async function blockRemovedMembers(
  folder: InitFolder,
  zk: ZooKeeper,
  { manifests, config }: { manifests: readonly [Manifest, ...Manifest[]]; config: QuorumConfig },
  change: Change,
): Promise<void> {
  const [{ members }] = manifests;
  if (members[0]?.adopted) return;
  const removed = removedKeys(manifests, config);
  if (removed.length === 0) return;
  const blocked = removedClients(await readRules(zk));
  const isOpen = (keys: string): boolean => !blocked.includes(memberClient(keys));
  const block = async (keys: string, text: string): Promise<void> => {
    const rule = { kind: 'block', client: memberClient(keys) } as const;
    if (await change.step(`block ${text}`, () => changeRules(zk, (all) => withRule(all, rule))))
      change.print(`Blocked ${text}.`);
  };
  for (const keys of removed.filter(isOpen)) {
    requireOtherIdentity(folder, keys);
    await block(keys, `the keys of the removed ${memberClient(keys)}`);
  }
  if (!isOpen(unnamedKeys)) return;
  if (await usesNamedKeys(folder, listedOf(members))) {
    await block(unnamedKeys, "the superuser's certificates that do not name their owner");
  } else if (!warned.has(change)) {
    warned.add(change);
    const here = { folder: folder.path };
    change.print(
      `Warning: the tools.pem of a removed member may still be a superuser, because certificates in use do not name their owner. Run ${commandLine(['certificates', 'renew'], here)}, set each machine up, and run ${commandLine(['folder', 'update'], here)}`,
    );
  }
}

/** One command can update the folder several times. */
const warned = new WeakSet<Change>();

/** A rebuilt folder signs in with the tools.pem of a member. @throws InitError for these keys */
export function requireOtherIdentity(folder: InitFolder, keys: string): void {
  const { cert } = folder.superuserTls;
  if (keysIn(cert) !== keys) return;
  throw new InitError(
    `Cannot block the keys of ${memberClient(keys)}: ${cert} is one of them. First run ${commandLine(['certificates', 'renew'], { folder: folder.path })} with the folder's authority`,
  );
}

/** Returns the name of the keys that a file has; null for a missing file, or that of no member. */
export function keysIn(path: string): string | null {
  return existsSync(path) ? keysOf(new X509Certificate(readPem(path))) : null;
}

/** A member that the configuration still has is only about to leave. */
function removedKeys(
  manifests: readonly [Manifest, ...Manifest[]],
  config: QuorumConfig,
): string[] {
  const [{ members }] = manifests;
  const hasLeft = ({ id }: Pick<Member, 'id'>): boolean => !config.members.has(id);
  const names = manifests.flatMap(({ former = [], replacedKeys = [] }) => [
    ...former.filter(hasLeft).map(keysNameOf),
    ...replacedKeys,
  ]);
  return [...new Set(names)].filter((name) => !members.map(keysNameOf).includes(name));
}

/**
 * Whether the operator and the running members can do without unnamed certificates. A machine gets
 * its tools.pem together with the certificate of its client port, so that one tells.
 */
async function usesNamedKeys(folder: InitFolder, members: readonly Member[]): Promise<boolean> {
  const { cert } = folder.superuserTls;
  if (!existsSync(cert) || keysIn(cert) === unnamedKeys) return false;
  const names = await Promise.all(members.map((member) => presentedNames(folder, member)));
  const known = names.filter((each) => each !== null);
  return known.length > 0 && known.every((each) => each.includes(ownerUri('')));
}

/** Returns the alternative names on a member's client port; null if it does not answer. */
async function presentedNames(folder: InitFolder, member: Member): Promise<string | null> {
  const { ca, cert } = folder.superuserTls;
  const own = readPem(cert);
  const socket = connect({
    host: member.host,
    port: member.clientPort,
    ca: readPem(ca),
    cert: own,
    key: own,
  });
  try {
    const signal = AbortSignal.timeout(memberChangeLimits.recordTimeoutMs);
    await once(socket, 'secureConnect', { signal });
    return socket.getPeerCertificate().subjectaltname ?? '';
  } catch {
    return null;
  } finally {
    socket.on('error', () => {}).destroy();
  }
}
