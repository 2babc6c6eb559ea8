import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { decodeText, fileLimits, readBytes } from '@meerkat/protocol/node';
import { ConfigurationError } from '@meerkat/server/offline';
import { CliError } from '@meerkat/shell';
import { commandName } from '../base/invocation.ts';
import { adoptEnsemble } from './adopt-ensemble.ts';
import { additionAdvice, addressAdvice, setUpAdvice, tierAdvice } from './advice.ts';
import {
  addMembers,
  addUsers,
  beginRotationStep,
  changeSettings,
  confirmRotationStep,
  RotationStep,
  removeMember,
  removeUser,
  renewCertificates,
} from './change-ensemble.ts';
import { createEnsemble } from './create-ensemble.ts';
import { EnsembleRecord, unrecordedText } from './ensemble-record.ts';
import { InitError, reasonOf } from './init-error.ts';
import { InitFolder } from './init-folder.ts';
import {
  connectStringOf,
  type Member,
  parseMembers,
  parseUsers,
  subtreeOf,
  superuser,
} from './manifest.ts';
import { settingOf } from './settings-file.ts';
import { sharedHostWarnings } from './shared-hosts.ts';
import { publishFolder, updateFolder } from './update-folder.ts';
import { waitForMembers } from './wait-for-members.ts';

/** The options of `meerkat init`, as parsed by commander. */
export interface InitOptions {
  readonly folder: string;
  readonly members: string;
  readonly observers?: string;
  readonly backup?: string;
  readonly name?: string;
  /** Whether an option describes the members, users or name of a new ensemble. */
  readonly hasLayout: boolean;
  readonly user?: readonly string[];
  readonly addUser?: readonly string[];
  readonly removeUser?: string;
  readonly addMember?: string;
  readonly removeMember?: number;
  /** The zoo.cfg of a member. */
  readonly adopt?: string;
  readonly clientConfiguration?: string;
  readonly update?: boolean;
  readonly renew?: boolean;
  readonly newAuthority?: boolean;
  readonly days: number;
  readonly server?: string;
  /** In seconds. */
  readonly wait: number;
}

/**
 * Runs `meerkat init` and prints what it has done and what to do next.
 *
 * @returns the exit code: 0, or 1 after a failure
 */
export async function runInit(options: InitOptions): Promise<number> {
  const folder = new InitFolder(options.folder);
  try {
    const change = changeOf(folder, options);
    if (options.adopt !== undefined) await adopt(folder, options.adopt, options);
    else if (change === null) await create(folder, options);
    else {
      await withRecord(folder, options, (record) => updateFolder(folder, record, print));
      await change();
    }
    return 0;
  } catch (error) {
    const isKnown = [InitError, CliError, ConfigurationError].some((kind) => error instanceof kind);
    if (isKnown) process.stderr.write(`${reasonOf(error)}\n`);
    else if (error instanceof Error && 'code' in error) {
      process.stderr.write(`Cannot write the files in ${folder.path}: ${error.message}\n`);
    } else throw error;
    return 1;
  }
}

/** Returns the change of an existing folder that the options ask for; null for a new one. */
function changeOf(folder: InitFolder, options: InitOptions): (() => Promise<void>) | null {
  const { addUser, removeUser, addMember, removeMember, backup } = options;
  if (options.update) return async () => print(`${folder.path} is up to date.`);
  if (options.newAuthority) return () => rotate(folder, options);
  if (options.renew) return () => renew(folder, options);
  if (addUser !== undefined) return () => add(folder, addUser, options);
  if (removeUser !== undefined) return () => remove(folder, removeUser, options);
  if (addMember !== undefined) return () => grow(folder, addMember, options);
  if (removeMember !== undefined) return () => shrink(folder, removeMember, options);
  const isBackup = backup !== undefined && folder.hasManifest && !options.hasLayout;
  return isBackup ? () => backUp(folder, backup) : null;
}

/**
 * Only `--update` needs the ensemble. A renewal must also work when its certificates have expired.
 */
async function withRecord(
  folder: InitFolder,
  { server, update }: InitOptions,
  action: (record: EnsembleRecord) => Promise<void>,
): Promise<void> {
  const addresses = server ?? connectStringOf((await folder.readManifest()).members);
  try {
    await EnsembleRecord.use(addresses, folder.connectOptions(), action);
  } catch (error) {
    if (
      error instanceof InitError ||
      (error instanceof Error && 'syscall' in error && 'path' in error)
    )
      throw error;
    const reason = unrecordedText(error);
    if (update) throw new InitError(`Cannot update ${folder.path}: ${reason}`);
    print(`${folder.path} is not compared with the ensemble: ${reason}.`);
  }
}

function publish(folder: InitFolder, options: InitOptions): Promise<void> {
  return withRecord(folder, options, (record) => publishFolder(folder, record));
}

async function adopt(folder: InitFolder, file: string, options: InitOptions): Promise<void> {
  const { clientConfiguration, days } = options;
  const adoption = await adoptEnsemble(folder, file, clientConfiguration, print);
  const manifest = await folder.readManifest();
  const path = shellWord(folder.path);
  print(`Created ${folder.path}. Keep it in a safe place: it has the identity of the superuser.`);
  for (const note of adoption.notes) print(note);
  if (adoption.hasAuthorities && existsSync(folder.authority())) {
    await renewCertificates(folder, manifest, days);
    return print('All members and users have new keys in it. Their present ones stay valid.');
  }
  if (adoption.hasAuthorities) {
    print(
      `It has no keys of members and users. Copy authority into it, and run: ${commandName} init --renew ${path}`,
    );
    return print(`If authority is lost too, run: ${commandName} init --new-authority ${path}`);
  }
  if (adoption.addedKeys.length > 0) {
    print(`Its zoo.cfg files add what the commands need: ${adoption.addedKeys.join(', ')}.`);
  }
  print('The set-up keeps the data where it is, and restarts one member at a time:');
  for (const member of manifest.members)
    print(`  ${folder.member(member.id)}  ${setUpAdvice(member)}`);
}

async function create(folder: InitFolder, options: InitOptions): Promise<void> {
  const users = parseUsers(options.user ?? []);
  const { name = basename(resolve(folder.path)), backup, days } = options;
  const members = membersOf(options);
  const settings = [
    settingOf('admin.clusterName', name),
    ...(backup === undefined ? [] : [settingOf('backup.store', backup)]),
  ];
  const expires = await createEnsemble(
    folder,
    { members, ...users, rotation: null },
    days,
    settings,
  );
  const places = new Map<string, string>();
  for (const member of members) places.set(folder.member(member.id), setUpAdvice(member));
  for (const name of users.users) {
    const subtree = subtreeOf(name, users);
    const place = subtree === undefined ? '' : `, confined to ${subtree}`;
    places.set(folder.user(name), `the user CN=${name}${place}: see connect.txt`);
  }
  places.set(folder.user(superuser), `the superuser CN=${superuser}: see connect.txt`);
  places.set(
    folder.authority(),
    'move it off this machine; only new members, users and renewals need it',
  );
  const width = Math.max(...[...places.keys()].map((path) => path.length));
  print(`Created ${folder.path}:`);
  for (const [path, advice] of places) print(`  ${path.padEnd(width)}  ${advice}`);
  for (const line of [...tierAdvice(members), ...storeAdvice(backup)]) print(line);
  print(
    `Certificates expire on ${dayOf(expires)}. Renew: ${commandName} init --renew ${shellWord(folder.path)}`,
  );
  print(`Try it here: ${commandName} ensemble --folder ${shellWord(folder.path)}`);
  for (const line of sharedHostWarnings(members)) process.stderr.write(`${line}\n`);
}

function membersOf({ members, observers }: InitOptions): Member[] {
  const voters = parseMembers(members);
  if (observers === undefined) return voters;
  const others = parseMembers(observers, voters, voters.length + 1, 'a part of --observers');
  return [...voters, ...others.map((member) => ({ ...member, isObserver: true }))];
}

async function backUp(folder: InitFolder, store: string): Promise<void> {
  await changeSettings(folder, [settingOf('backup.store', store)]);
  print(`Wrote backup.store into the zoo.cfg of each member in ${folder.path}.`);
  for (const line of storeAdvice(store)) print(line);
  print("Copy each member's directory to its machine, and run meerkat set-up there.");
}

function storeAdvice(store: string | undefined): string[] {
  if (store === undefined) return [];
  return store.startsWith('/')
    ? [`Before the set-up, mount the same file system for ${shellWord(store)} on all members.`]
    : ['Before the set-up, put the variables for S3 into /etc/meerkat/backup.env on all members.'];
}

async function add(
  folder: InitFolder,
  texts: readonly string[],
  options: InitOptions,
): Promise<void> {
  const { days, server } = options;
  const { members } = await folder.readManifest();
  const users = parseUsers(texts);
  await addUsers(folder, users, days, server ?? connectStringOf(members));
  await publish(folder, options);
  for (const name of users.users) {
    const subtree = subtreeOf(name, users);
    const place = subtree === undefined ? '' : `, and confined it to ${subtree}`;
    print(
      `Added CN=${name} to the ACL of /${place}. Next: see ${folder.user(name, 'connect.txt')}`,
    );
  }
  if (users.subtrees !== undefined) print(rulesAdvice(folder));
}

async function remove(folder: InitFolder, name: string, options: InitOptions): Promise<void> {
  const { members } = await folder.readManifest();
  await removeUser(folder, name, options.server ?? connectStringOf(members));
  await publish(folder, options);
  print(`Blocked CN=${name}, and took it out of the ACL of /. Its znodes stay.`);
  print(`Delete ${folder.user(name)}. Keep the rule until its certificates have expired.`);
  print(rulesAdvice(folder));
}

function rulesAdvice(folder: InitFolder): string {
  const file = shellWord(folder.user(superuser, 'client.properties'));
  return `See whether all members enforce it: ${commandName} rules --client-configuration ${file}`;
}

async function grow(folder: InitFolder, text: string, options: InitOptions): Promise<void> {
  const reconfig = await reconfigCommand(folder, options);
  const added = await addMembers(folder, text, options.days);
  await publish(folder, options);
  for (const member of added) {
    print(`Created ${folder.member(member.id)}: ${setUpAdvice(member)}`);
    print('Then add it to the ensemble, and wait until it follows:');
    print(`  ${additionAdvice(folder.path, member, reconfig)}`);
  }
  print(addressAdvice);
}

async function shrink(folder: InitFolder, id: number, options: InitOptions): Promise<void> {
  await removeMember(folder, id);
  await publish(folder, options);
  const reconfig = await reconfigCommand(folder, options);
  print(`Remove member ${id} from the ensemble, then stop it and delete ${folder.member(id)}:`);
  print(`  ${reconfig} -remove ${id}`);
  print(addressAdvice);
}

async function reconfigCommand(folder: InitFolder, { server }: InitOptions): Promise<string> {
  const { members } = await folder.readManifest();
  const texts = members.map(({ id }) =>
    readBytes(folder.member(id, 'zoo.cfg'), fileLimits.settingsBytesMax)
      .then(decodeText)
      .catch(() => null),
  );
  if ((await Promise.all(texts)).some((text) => text?.includes('reconfigEnabled') === false)) {
    print(
      'First add reconfigEnabled=true to the zoo.cfg of each member, and restart them in turn.',
    );
  }
  const servers = shellWord(server ?? connectStringOf(members));
  const file = shellWord(folder.user(superuser, 'client.properties'));
  return `${commandName} shell -server ${servers} -client-configuration ${file} reconfig`;
}

async function renew(folder: InitFolder, { days }: InitOptions): Promise<void> {
  const expires = await renewCertificates(folder, await folder.readManifest(), days);
  print(`Renewed all certificates in ${folder.path}. They expire on ${dayOf(expires)}.`);
  print(copyAdvice);
  print('Give each user its client.pem and client.p12. The old ones are valid until they expire.');
}

const copyAdvice =
  "Copy each member's directory to its machine, and run meerkat set-up. New .pem files need no restart.";

const stepTitles = [
  'trust the old and the new authorities',
  'use certificates of the new authorities',
  'forget the old authorities',
];

/** Runs one step. Only the operator knows when all clients are ready for the next one. */
async function rotate(folder: InitFolder, options: InitOptions): Promise<void> {
  const { days, server, wait } = options;
  const step = await beginRotationStep(folder, days);
  await publish(folder, options);
  const { members } = await folder.readManifest();
  print(`Step ${step} of 3: ${stepTitles[step - 1]}.`);
  print(copyAdvice);
  await waitForMembers(folder, members, {
    connectString: server ?? connectStringOf(members),
    timeoutMs: wait * 1000,
    onProgress: (line) => print(`  ${line}`),
  });
  await confirmRotationStep(folder, step);
  await publish(folder, options);
  const files = step === RotationStep.useNew ? 'ca.pem, client.pem and client.p12' : 'ca.pem';
  print(`Step ${step} is done on all members. Give each user its ${files}.`);
  print(
    step === RotationStep.forgetOld
      ? `The authorities are replaced. Move ${folder.authority()} off this machine.`
      : 'When all clients use these files, run the same command again: it locks out the others.',
  );
}

function dayOf(date: Date): string {
  return date.toISOString().slice(0, 10);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
