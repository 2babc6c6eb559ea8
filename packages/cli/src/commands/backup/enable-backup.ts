import { existsSync } from 'node:fs';
import { CliError } from '@meerkat/shell';
import { runChange } from '../../base/change.ts';
import { commandLine } from '../../base/command-line.ts';
import { ExitCode } from '../../base/exit-codes.ts';
import { storeAdvice } from '../../folder/advice.ts';
import { changeSettings } from '../../folder/change-ensemble.ts';
import type { FolderOptions } from '../../folder/folder-options.ts';
import type { InitFolder } from '../../folder/init-folder.ts';
import { changeFolder, openFolder, refresh } from '../../folder/open-folder.ts';
import { memberResults } from '../../folder/results.ts';
import { readSettings, settingOf, valuesOf } from '../../folder/settings-file.ts';
import { readRevision } from '../../folder/settings-record.ts';
import { refuseTrial } from '../../folder/trial.ts';

const key = 'backup.store';

/** Runs `meerkat backup enable`. */
export function enableBackup(store: string, options: FolderOptions): Promise<void> {
  return runChange(options, async (change) =>
    changeFolder(await folderFor(store, options), change, async (folder) => {
      const once = commandLine(['backup', 'now', folder.member(1, 'zoo.cfg')], { store });
      refuseTrial(folder, 'turn the backup on', `To back it up once, run: ${once}`);
      await refresh(folder, change, false);
      const { members } = await folder.readManifest();
      const place = `into the zoo.cfg of each member in ${folder.path}`;
      if (members.every(({ id }) => storeIn(folder.member(id, 'zoo.cfg')) === store))
        change.print(`Each zoo.cfg in ${folder.path} has this ${key} already.`);
      else {
        const write = () => changeSettings(folder, [settingOf(key, store)]);
        if (await change.step(`write ${key} ${place}`, write))
          change.print(`Wrote ${key} ${place}.`);
      }
      const pending = members.filter(
        ({ id }) => readRevision(folder.member(id))?.values[key] !== store,
      );
      if (pending.length > 0) {
        for (const line of storeAdvice(store)) change.print(line);
        change.print(
          "To start the backup, copy each member's directory to its machine, and run meerkat set-up there.",
        );
      }
      return { store, needSetUp: memberResults(folder, pending) };
    }),
  );
}

/** The backup is no reason to adopt an ensemble. */
function folderFor(store: string, options: FolderOptions): Promise<InitFolder> {
  if (options.folder !== undefined) return openFolder(options);
  throw new CliError(
    `Cannot turn the backup on: no ensemble folder is named. Pass --folder; without one, add the line ${settingOf(key, store).text} to the zoo.cfg of each member, and run \`meerkat restart\` there`,
    ExitCode.usage,
  );
}

/** A dry run has not written the directory of a member that another operator has added. */
function storeIn(file: string): string | undefined {
  return existsSync(file) ? valuesOf(readSettings(file)).get(key) : undefined;
}
