import { basename, resolve } from 'node:path';
import { type Change, runChange } from '../../base/change.ts';
import { commandLine } from '../../base/command-line.ts';
import { printNote } from '../../base/run-operation.ts';
import { dayOf, setUpAdvice, storeAdvice, tierAdvice } from '../../folder/advice.ts';
import type { IssuingOptions } from '../../folder/folder-options.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import {
  type Manifest,
  type Member,
  parseMembers,
  parseUsers,
  subtreeOf,
  superuser,
  withNewKeys,
} from '../../folder/manifest.ts';
import { changeFolder } from '../../folder/open-folder.ts';
import { memberResults, userResults } from '../../folder/results.ts';
import { settingOf } from '../../folder/settings-file.ts';
import { sharedHostWarnings } from '../../folder/shared-hosts.ts';
import { checkCreation, createEnsemble } from './create-ensemble.ts';

/** The options of `meerkat init`. */
export interface InitOptions extends IssuingOptions {
  readonly folder: string;
  readonly members: string;
  readonly observers?: string;
  readonly backup?: string;
  readonly name?: string;
  readonly user?: readonly string[];
}

/** Runs `meerkat init`, and prints what it has created and what to do next. */
export function runInit(options: InitOptions): Promise<void> {
  return runChange(options, (change) =>
    changeFolder(new InitFolder(options.folder), change, (folder) =>
      create(folder, change, options),
    ),
  );
}

async function create(folder: InitFolder, change: Change, options: InitOptions): Promise<object> {
  const { name = basename(resolve(folder.path)), backup, days } = options;
  const users = parseUsers(options.user ?? []);
  const members = withNewKeys(membersOf(options));
  const manifest = { members, ...users, rotation: null };
  const settings = [
    settingOf('admin.clusterName', name),
    ...(backup === undefined ? [] : [settingOf('backup.store', backup)]),
  ];
  checkCreation(folder, manifest);
  const expires = change.isDryRun ? null : await createEnsemble(folder, manifest, days, settings);
  change.mark();
  const lines = [
    `${change.isDryRun ? 'Would create' : 'Created'} ${folder.path}:`,
    ...directoryLines(folder, manifest),
    ...tierAdvice(members),
    ...storeAdvice(backup),
  ];
  if (expires !== null) {
    const here = { folder: folder.path };
    lines.push(
      `Certificates expire on ${dayOf(expires)}. Renew: ${commandLine(['certificates', 'renew'], here)}`,
      `Try it here: ${commandLine(['ensemble'], here)}`,
    );
  }
  for (const line of lines) change.print(line);
  for (const line of sharedHostWarnings(members)) printNote(line);
  return {
    members: memberResults(folder, members),
    users: userResults(folder, manifest, [superuser, ...users.users]),
    ...(expires !== null && { expires }),
  };
}

function directoryLines(folder: InitFolder, manifest: Manifest): string[] {
  const places = new Map<string, string>();
  for (const member of manifest.members) places.set(folder.member(member.id), setUpAdvice(member));
  for (const name of manifest.users) {
    const subtree = subtreeOf(name, manifest);
    const place = subtree === undefined ? '' : `, confined to ${subtree}`;
    places.set(folder.user(name), `the user CN=${name}${place}: see connect.txt`);
  }
  places.set(folder.user(superuser), `the superuser CN=${superuser}: see connect.txt`);
  places.set(
    folder.authority(),
    'move it off this machine; only new members, users and renewals need it',
  );
  const width = Math.max(...[...places.keys()].map((path) => path.length));
  return [...places].map(([path, advice]) => `  ${path.padEnd(width)}  ${advice}`);
}

function membersOf({ members, observers }: InitOptions): Member[] {
  const voters = parseMembers(members);
  if (observers === undefined) return voters;
  const others = parseMembers(observers, voters, voters.length + 1, 'a part of --observers');
  return [...voters, ...others.map((member) => ({ ...member, isObserver: true }))];
}
