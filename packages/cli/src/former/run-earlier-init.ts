import { shellWord } from '@meerkat/protocol';
import { decodeText, fileLimits, readBytes } from '@meerkat/protocol/node';
import type { Change } from '../base/change.ts';
import { commandName } from '../base/invocation.ts';
import { runAdopt } from '../commands/adopt/run-adopt.ts';
import { enableBackup } from '../commands/backup/enable-backup.ts';
import { runRenewal, runRotation } from '../commands/certificates/run-certificates.ts';
import { runUpdate } from '../commands/folder/run-update.ts';
import type { InitOptions } from '../commands/init/run-init.ts';
import { runInit } from '../commands/init/run-init.ts';
import { addUsers, removeUser } from '../commands/user/change-users.ts';
import { additionAdvice, addressAdvice, setUpAdvice } from '../folder/advice.ts';
import { addMembers, removeMember } from '../folder/change-ensemble.ts';
import { InitFolder } from '../folder/init-folder.ts';
import { parseUsers, superuser } from '../folder/manifest.ts';
import { publish, refresh, runOnFolder } from '../folder/open-folder.ts';

/** All options of `meerkat init`. */
export interface EarlierOptions extends InitOptions {
  /** Whether an option describes the members, users or name of a new ensemble. */
  readonly hasLayout: boolean;
  readonly isFolderTyped: boolean;
  readonly addUser?: readonly string[];
  readonly removeUser?: string;
  readonly addMember?: string;
  readonly removeMember?: number;
  /** The zoo.cfg of a member. */
  readonly adopt?: string;
  readonly update?: boolean;
  readonly renew?: boolean;
  readonly newAuthority?: boolean;
  /** In seconds. */
  readonly wait: number;
}

/** Runs the command that the options of `meerkat init` stand for. */
export function runEarlierInit(given: EarlierOptions): Promise<void> {
  if (given.adopt !== undefined) return runAdopt(given.adopt, given);
  const exists = new InitFolder(given.folder).hasManifest;
  // The default folder is compared with the other sources, and none of them replaces it.
  const named = given.isFolderTyped || !exists ? given.folder : undefined;
  // Only an adoption has used a client.properties.
  const options = { ...given, folder: named, clientConfiguration: undefined };
  const { addUser, removeUser: user, addMember, removeMember: id, backup, days } = options;
  const run = (action: (folder: InitFolder, change: Change) => Promise<void>): Promise<void> =>
    runOnFolder(options, async (folder, change) => {
      await refresh(folder, change, false);
      await action(folder, change);
      return {};
    });
  if (options.update) return runUpdate(options);
  if (options.newAuthority) return runRotation(options);
  if (options.renew) return runRenewal(options);
  // Unlike `user add`, it refuses a user that exists.
  if (addUser !== undefined)
    return run((folder, change) => addUsers(folder, change, parseUsers(addUser), days));
  if (user !== undefined) return run((folder, change) => removeUser(folder, change, user));
  if (addMember !== undefined)
    return run((folder, change) => grow(folder, change, addMember, days));
  if (id !== undefined) return run((folder, change) => shrink(folder, change, id));
  const isExisting = exists && !given.hasLayout;
  return backup !== undefined && isExisting ? enableBackup(backup, options) : runInit(given);
}

/** Changes only the files, and prints the commands that change the ensemble. */
async function grow(folder: InitFolder, change: Change, text: string, days: number): Promise<void> {
  const { print } = change;
  const reconfig = await reconfigCommand(folder, change);
  const added = await addMembers(folder, text, days);
  change.mark();
  await publish(folder, change);
  for (const member of added) {
    print(`Created ${folder.member(member.id)}: ${setUpAdvice(member)}`);
    print('Then add it to the ensemble, and wait until it follows:');
    print(`  ${additionAdvice(folder.path, member, reconfig)}`);
  }
  print(addressAdvice((await folder.readManifest()).members));
}

async function shrink(folder: InitFolder, change: Change, id: number): Promise<void> {
  const { print } = change;
  await removeMember(folder, id);
  change.mark();
  await publish(folder, change);
  const reconfig = await reconfigCommand(folder, change);
  print(`Remove member ${id} from the ensemble, then stop it and delete ${folder.member(id)}:`);
  print(`  ${reconfig} -remove ${id}`);
  print(addressAdvice((await folder.readManifest()).members));
}

async function reconfigCommand(folder: InitFolder, { print }: Change): Promise<string> {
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
  const servers = shellWord(await folder.server());
  const file = shellWord(folder.user(superuser, 'client.properties'));
  return `${commandName} shell -server ${servers} -client-configuration ${file} reconfig`;
}
