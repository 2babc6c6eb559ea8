import { readIdentity } from '@meerkat/archive/member-files';
import { printNote } from '../base/run-operation.ts';
import { Connection } from '../connection/connection.ts';
import { findMemberFile, serviceFile } from '../connection/this-member.ts';
import { asService } from '../service/as-service.ts';
import type { ListOptions } from './list-backups.ts';
import { LocalMember } from './local-member.ts';

/** Returns the zoo.cfg of the member on this machine, whichever ensemble the variables name. */
export function ownMemberFile(): string | undefined {
  return findMemberFile(new Connection({})) ?? serviceFile();
}

/**
 * Runs a command with its `--store`, or else with the store of the member on this machine. That
 * needs the member's key, and the variables and the user of its service.
 */
export function withStore<Options extends Partial<ListOptions>, Result>(
  options: Options,
  action: (options: Options & ListOptions) => Promise<Result>,
): Promise<Result> {
  const { store } = options;
  if (store) return action({ ...options, store });
  const file = ownMemberFile();
  return asService(file, () => {
    const member = file === undefined ? null : new LocalMember(file);
    const own = member && (member.configured ?? readIdentity(member.dataDir));
    if (own === null) {
      const reason = file === undefined ? 'this user finds no member here' : `${file} has none`;
      throw new Error(
        `No store is given, and ${reason}. Pass --store with a folder or s3://bucket/folder, or run the command as root on a member with backup.store.`,
      );
    }
    printNote(`Using the store of ${file}: ${own.store}`);
    return action({ ...(own.keyFile && { keyFile: own.keyFile }), ...options, store: own.store });
  });
}
