/** The options with which `meerkat init` has changed an existing folder until 0.5.0. */
import { type Command, Option } from 'commander';
import { hostsArgument, wholeNumber } from '../base/argument-parsers.ts';
import { appendNames, waitOption } from '../folder/folder-options.ts';
import type { EarlierOptions } from './run-earlier-init.ts';

const layout = ['members', 'observers', 'user', 'name'];
const creation = [...layout, 'backup'];
const notRenewal = [...creation, 'addUser', 'removeUser', 'addMember', 'removeMember'];
const notUpdate = [...notRenewal, 'renew', 'newAuthority'];

/** Adds them to `meerkat init`. The table of aliases hides them. */
export function addEarlierOptions(init: Command): void {
  const options = [
    new Option('--add-user <name,...>').argParser(appendNames).conflicts(creation),
    new Option('--remove-user <name>').conflicts([
      ...creation,
      'addUser',
      'addMember',
      'removeMember',
    ]),
    // These two change only files, and have never had a dry run.
    new Option('--add-member <host,...>').conflicts([...creation, 'addUser', 'dryRun']),
    new Option('--remove-member <id>')
      .argParser(wholeNumber(1, 254))
      .conflicts([...creation, 'addUser', 'addMember', 'dryRun']),
    new Option('--adopt <zoo.cfg>').conflicts([...notUpdate, 'update', 'server']),
    new Option('--client-configuration <file>'),
    new Option('--update').conflicts(notUpdate),
    new Option('--renew').conflicts(notRenewal),
    new Option('--new-authority').conflicts(notRenewal),
    new Option('--server <host:port,...>').argParser(hostsArgument),
    waitOption(''),
  ];
  for (const option of options) init.addOption(option);
  init.action(async (folder: string | undefined, given: EarlierOptions) => {
    const { runEarlierInit } = await import('./run-earlier-init.ts');
    const hasLayout = layout.some((name) => init.getOptionValueSource(name) === 'cli');
    const isFolderTyped = folder !== undefined || init.getOptionValueSource('folder') === 'cli';
    await runEarlierInit({ ...given, folder: folder ?? given.folder, hasLayout, isFolderTyped });
  });
}
