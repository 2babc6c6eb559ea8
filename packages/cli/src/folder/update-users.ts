/**
 * Keeps users out, or confined, after the data or a folder has gone back in time. Their
 * certificates stay valid, so a removal counts whichever side knows of it.
 *
 * A command writes the rule of a user before the record. So if the record has a change and the rule
 * is missing, an operator has removed the rule. That is reported, but not taken back.
 */

import { existsSync } from 'node:fs';
import type { ZooKeeper } from '@meerkat/client';
import type { Change } from '../base/change.ts';
import { commandLine } from '../base/command-line.ts';
import type { StoredManifest } from './ensemble-record.ts';
import type { InitFolder } from './init-folder.ts';
import { type Manifest, revisionOf, subtreeOf } from './manifest.ts';
import { type Access, confine, expel, grant, initialise, readAccess } from './user-access.ts';

/** The three places that know of users. */
interface Sides {
  /** That of the folder. */
  readonly own: Manifest;
  readonly stored: StoredManifest | null;
  readonly access: Access;
  /** Whether the ensemble has lost revisions that the folder has. */
  readonly isAhead: boolean;
}

/**
 * Gives the ensemble the rules and ACL entries that it has lost.
 *
 * @returns the later manifest, with the users that all sides together show
 */
export async function updateUsers(
  folder: InitFolder,
  zk: ZooKeeper,
  stored: StoredManifest | null,
  change: Change,
): Promise<Manifest> {
  const own = await folder.readManifest();
  const lead = revisionOf(own) - revisionOf(stored?.manifest ?? {});
  const latest = stored !== null && lead < 0 ? stored.manifest : own;
  if (own.members[0]?.adopted) return latest;
  const sides = { own, stored, access: await readAccess(zk), isAhead: lead > 0 };
  const manifest = withAllUsers(latest, sides, (name) => existsSync(folder.user(name)));
  await repairAccess(zk, manifest, sides, change);
  // After a dry run of a repair, they would name what it mends.
  if (change.isDryRun && change.hasChange) return manifest;
  for (const line of warnings(folder, own, manifest, await readAccess(zk))) change.print(line);
  return manifest;
}

function withAllUsers(
  latest: Manifest,
  { own, stored, access, isAhead }: Sides,
  hasDirectory: (name: string) => boolean,
): Manifest {
  const known = latest.removed ?? [];
  const ofEnsemble = stored?.manifest ?? access.admitted;
  const others = (latest === own ? ofEnsemble.users : []).filter(
    (name) => !own.users.includes(name) && !known.includes(name),
  );
  const out = [
    ...[own, stored?.manifest ?? own].flatMap(removedUsers).filter((name) => !known.includes(name)),
    // 0.5.0 has listed no removals. They show as a block, or as a user that the folder has dropped.
    ...access.blocked.filter((name) => ![...latest.users, ...access.admitted.users].includes(name)),
    ...others.filter(
      (name) => isAhead && (stored?.manifest.removed === undefined || hasDirectory(name)),
    ),
  ];
  const users = [...latest.users, ...others].filter((name) => !out.includes(name));
  const subtrees = users.flatMap((name) => {
    const subtree = subtreeOf(name, others.includes(name) ? ofEnsemble : latest);
    return subtree === undefined ? [] : [[name, subtree] as const];
  });
  return {
    ...latest,
    users,
    ...((latest.subtrees || subtrees.length > 0) && { subtrees: Object.fromEntries(subtrees) }),
    ...(out.length > 0 && { removed: [...new Set([...known, ...out])] }),
  };
}

async function repairAccess(
  zk: ZooKeeper,
  manifest: Manifest,
  { own, stored, access, isAhead }: Sides,
  change: Change,
): Promise<void> {
  const { admitted, waiting, blocked, confined } = access;
  const removed = removedUsers(manifest);
  if (access.isNew) {
    const text = 'the ACL of /, and the rules of the users';
    if (await change.step(`set ${text}`, () => initialise(zk, manifest, removed)))
      change.print(`Set ${text}: the ensemble had lost its first data.`);
    return;
  }
  const recorded = stored === null ? [] : removedUsers(stored.manifest);
  for (const name of removed) {
    const isSettled = blocked.includes(name) || recorded.includes(name);
    if (isSettled && !admitted.users.includes(name)) continue;
    const done = blocked.includes(name)
      ? `Took the removed user CN=${name} out of the ACL of /.`
      : `Blocked the removed user CN=${name} again.`;
    if (await change.step(`lock the removed user CN=${name} out again`, () => expel(zk, name)))
      change.print(done);
  }
  for (const name of new Set([...manifest.users, ...own.users])) {
    if ([admitted.users, removed, blocked].some((names) => names.includes(name))) continue;
    const isUser = manifest.users.includes(name);
    const subtree = subtreeOf(name, isUser ? manifest : own);
    if (subtree !== undefined && !confined.includes(name)) {
      const rule = `CN=${name} to ${subtree} again`;
      if (await change.step(`confine ${rule}`, () => confine(zk, name, subtree)))
        change.print(`Confined ${rule}.`);
    }
    // Otherwise an operator has taken the entry away.
    const isLost =
      (stored?.isRestored && waiting.includes(name)) ||
      ((isAhead || stored !== null) && !stored?.manifest.users.includes(name));
    if (!isUser || !isLost) continue;
    const entry = `CN=${name} to the ACL of / again`;
    if (await change.step(`add ${entry}`, () => grant(zk, { ...manifest, users: [name] })))
      change.print(`Added ${entry}.`);
  }
}

function* warnings(
  folder: InitFolder,
  own: Manifest,
  manifest: Manifest,
  { admitted, blocked, confined }: Access,
): Generator<string> {
  for (const name of new Set([...removedUsers(manifest), ...admitted.users, ...own.users])) {
    if (blocked.includes(name)) continue;
    const subtree = subtreeOf(name, manifest);
    if (!manifest.users.includes(name)) {
      yield `Warning: CN=${name} is not among the users, but no rule blocks it. To keep it out: ${commandLine(['user', 'remove', name], { folder: folder.path })}`;
    } else if (subtree !== undefined && !confined.includes(name)) {
      yield `Warning: no rule confines CN=${name}. To confine it: ${commandLine(['rules', 'confine', `x509:CN=${name}`, subtree], { folder: folder.path })}`;
    }
  }
}

function removedUsers({ users, removed = [] }: Manifest): string[] {
  return removed.filter((name) => !users.includes(name));
}
