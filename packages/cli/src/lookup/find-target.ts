/**
 * The one lookup of an ensemble. A command uses the ensemble that an option names, else a variable,
 * else the user's default file, else the member on this machine. The first source wins.
 */
import { localServers } from '@meerkat/protocol/node';
import { nameEnsemble } from '../base/command-line.ts';
import { firstSourceWith } from './address-sources.ts';
import { isEnsembleFolder } from './client-file.ts';
import { Target, type TargetContext } from './target.ts';
import type { TargetOptions } from './target-options.ts';
import { findMemberFile, memberBeside, sourceOfMember } from './this-member.ts';
import { noteOnce } from './warn-once.ts';

/** Whether a command only reads, changes the ensemble, or changes its folder too. */
export type Use = 'read' | 'change' | 'folder';

/**
 * Returns the target of a command. A change says which ensemble it has found, unless it is
 * `isQuiet`, or the ensemble is one for development.
 *
 * @throws CliError with exit code 2
 */
export async function findTarget(
  options: TargetOptions,
  use: Use = 'read',
  context: TargetContext & { readonly isQuiet?: boolean | undefined } = {},
): Promise<Target> {
  const { folder } = options;
  if (folder !== undefined && !isEnsembleFolder(folder)) {
    throw new Error(
      `Cannot find the ensemble folder: "${folder}" is no folder of meerkat init or meerkat adopt. Correct --folder`,
    );
  }
  const target = new Target(options, context);
  // A folder that is being rebuilt has no addresses. No later source may take its place.
  if (folder !== undefined && use !== 'folder') firstSourceWith(['url', 'server'], target.sources);
  target.refuseFileHere();
  await addThisMember(target);
  nameEnsemble({ options, variables: target.variables });
  if (use === 'read' || context.isQuiet) return target;
  const { server, url, name = `the folder ${folder}` } = target.source ?? {};
  const place = server ?? url ?? folder;
  if (place !== undefined && !isForDevelopment(server))
    noteOnce(`Ensemble: ${place}, from ${name}.`);
  return target;
}

/** Whether all addresses are those of this account's `npm start` or `meerkat ensemble`. */
function isForDevelopment(server: string | undefined): boolean {
  const own = localServers().flatMap(({ clientPort }) => [
    `127.0.0.1:${clientPort}`,
    `localhost:${clientPort}`,
  ]);
  return server?.split(',').every((address) => own.includes(address)) ?? false;
}

async function addThisMember(target: Target): Promise<void> {
  target.memberFile = memberBeside(target.source?.file);
  if (target.source !== undefined || target.folder !== undefined) return;
  const file = findMemberFile();
  const member = file && (await sourceOfMember(file, target.tls !== undefined));
  if (!member) return;
  target.memberFile = file;
  target.sources.push(member);
}
