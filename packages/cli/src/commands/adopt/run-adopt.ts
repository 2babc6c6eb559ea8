import { existsSync } from 'node:fs';
import { type Change, runChange } from '../../base/change.ts';
import { commandLine } from '../../base/command-line.ts';
import { adoptEnsemble } from '../../folder/adopt-ensemble.ts';
import { setUpAdvice } from '../../folder/advice.ts';
import { renewCertificates } from '../../folder/change-ensemble.ts';
import type { IssuingOptions } from '../../folder/folder-options.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import type { Manifest } from '../../folder/manifest.ts';
import { changeFolder } from '../../folder/open-folder.ts';
import { memberResults } from '../../folder/results.ts';
import { defaultFolder } from '../../lookup/target-options.ts';
import { memberFileOr } from '../../lookup/this-member.ts';

/** Runs `meerkat adopt`, and prints what to do next. @param file a member's zoo.cfg */
export function runAdopt(file: string | undefined, options: IssuingOptions): Promise<void> {
  return runChange(options, (change) =>
    changeFolder(new InitFolder(options.folder ?? defaultFolder), change, (folder) =>
      adopt(folder, change, memberFileOr(file), options),
    ),
  );
}

async function adopt(
  folder: InitFolder,
  change: Change,
  file: string,
  { clientConfiguration, days }: IssuingOptions,
): Promise<object> {
  const { print } = change;
  const adoption = await adoptEnsemble(folder, file, clientConfiguration, change);
  const { manifest, addedKeys, notes } = adoption;
  print(
    change.isDryRun
      ? `Would create ${folder.path}, with the identity of the superuser.`
      : `Created ${folder.path}. Keep it in a safe place: it has the identity of the superuser.`,
  );
  for (const note of notes) print(note);
  if (adoption.hasAuthorities) await issueKeys(folder, change, manifest, days);
  else {
    if (addedKeys.length > 0)
      print(`Its zoo.cfg files add what the commands need: ${addedKeys.join(', ')}.`);
    print(
      "Each member's directory has the superuser's credentials too, for the commands on that machine. Meerkat cannot take them back from a machine that you remove.",
    );
    print('The set-up keeps the data where it is, and restarts one member at a time:');
    for (const member of manifest.members)
      print(`  ${folder.member(member.id)}  ${setUpAdvice(member)}`);
  }
  return { members: memberResults(folder, manifest.members), addedKeys, notes };
}

/** Completes a folder of `meerkat init` that was lost. */
async function issueKeys(
  folder: InitFolder,
  change: Change,
  manifest: Manifest,
  days: number,
): Promise<void> {
  if (existsSync(folder.authority())) {
    const renew = () => renewCertificates(folder, manifest, days);
    if (await change.step('give all members and users new keys in it', renew))
      change.print('All members and users have new keys in it. Their present ones stay valid.');
    return;
  }
  const command = (verb: string) => commandLine(['certificates', verb], { folder: folder.path });
  change.print(
    `It has no keys of members and users. Copy authority into it, and run: ${command('renew')}`,
  );
  change.print(`If authority is lost too, run: ${command('replace-authorities')}`);
}
