/** The one lookup of an ensemble: docs/reference/shell.md#name-an-ensemble-and-an-identity. */
import { statSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { commandLine } from '../base/command-line.ts';
import { realPathOf } from '../machine/service.ts';
import { type AddressSource, firstSourceWith } from './address-sources.ts';
import { isEnsembleFolder } from './client-file.ts';
import { Target, type TargetContext } from './target.ts';
import { defaultFolder, type TargetOptions } from './target-options.ts';
import { findMemberFile, isListening, memberBeside, sourceOfMember } from './this-member.ts';
import { noteOnce } from './warn-once.ts';

/** Whether a command only reads, changes the ensemble, or also needs its folder. */
export type Use = 'read' | 'change' | 'folder';

/**
 * Returns the target of a command. The first source with addresses names it: an option, a variable,
 * a default file, the member on this machine, a server on port 2181, or the folder here.
 *
 * An option is a decision. Without one, a change is refused if a variable or the folder here names
 * another ensemble. A change also says which ensemble it has found, unless it is `isQuiet`.
 *
 * @throws CliError with exit code 2
 */
export async function findTarget(
  given: TargetOptions,
  use: Use = 'read',
  context: TargetContext & { readonly isQuiet?: boolean | undefined } = {},
): Promise<Target> {
  if (given.folder !== undefined && !isEnsembleFolder(given.folder))
    throw new Error(noFolderText(given.folder));
  // The members of a folder are never those of an admin server. `openFolder` compares them.
  const options = use === 'folder' ? { ...given, url: undefined } : given;
  const named = new Target(options, context);
  // Throws for a folder without addresses, before a later source takes its place.
  if (options.folder !== undefined && use !== 'folder')
    firstSourceWith(['url', 'server'], named.sources);
  const here = options.folder ?? findFolderHere(use);
  await addThisMachine(named, use, here !== undefined);
  const own = folderOf(options.clientConfiguration ?? named.source?.file);
  const isUnnamed = named.source === undefined && named.file === undefined;
  if (use === 'change' && isUnnamed && here !== undefined)
    throw refusal(`nothing names it, and a change does not take the folder ${here} unasked`, here);
  if (use === 'folder' && own?.isTrial && options.server === undefined) {
    const reason = `${named.file} names the trial of ${own.path}`;
    throw refusal(`${reason}, but this command changes the folder and its real members`, own.path);
  }
  await requireOneEnsemble(named, use, own?.path, options.folder === undefined ? here : undefined);
  const usesFolder = use === 'folder' || isUnnamed;
  const folder = options.folder ?? own?.path ?? (usesFolder ? here : undefined);
  const target = usesFolder && folder ? new Target({ ...options, folder }, context) : named;
  Object.assign(target, { folder, memberFile: named.memberFile });
  if (use === 'read' || context.isQuiet || (use === 'folder' && !folder)) return target;
  const source = use === 'folder' && target.source?.rank !== 'option' ? undefined : target.source;
  const { server, url, name = folder ? `the folder ${folder}` : 'the default' } = source ?? {};
  noteOnce(`Ensemble: ${server ?? url ?? folder ?? 'that of this machine'}, from ${name}.`);
  return target;
}

/** Says that a path is no ensemble folder. */
export function noFolderText(path: string): string {
  return `Cannot find the ensemble folder: ${path} is no folder of meerkat init or meerkat adopt. Run this where the folder is, with --folder; if there is none, run \`meerkat adopt\` as root on a member`;
}

/** In a directory like /tmp, the folder of another user could attract a password. */
function findFolderHere(use: Use): string | undefined {
  const owners = [process.getuid?.(), Number(process.env.SUDO_UID), 0];
  return [defaultFolder, '.'].find(
    (path) => isEnsembleFolder(path) && (use === 'folder' || owners.includes(statSync(path).uid)),
  );
}

async function addThisMachine(target: Target, use: Use, isFolderHere: boolean): Promise<void> {
  const { source } = target;
  target.memberFile = memberBeside(source?.file);
  if (source !== undefined) return;
  const file = findMemberFile();
  const member =
    file === undefined
      ? null
      : await sourceOfMember(file, target.tls !== undefined, use !== 'folder');
  if (member !== null) {
    target.memberFile = file;
    target.sources.push(member);
  }
  if (target.source === undefined && isFolderHere && (await isListening(2181)))
    target.sources.push(onPort2181);
}

const onPort2181: AddressSource = {
  rank: 'found',
  name: 'the default port of this machine',
  server: 'localhost:2181',
};

/**
 * @param own the folder that has the file in use
 * @param here the folder in the working directory, unless `--folder` names one
 */
async function requireOneEnsemble(target: Target, use: Use, own?: string, here?: string) {
  const { source } = target;
  if (source === undefined || (use === 'read' && source !== onPort2181)) return;
  // `--server` and `--url` may be other addresses of any file, such as forwarded ports.
  const hasRivals = source.rank === 'variable' || source.file !== undefined;
  const others = target.sources.filter((each) => each !== source && each.rank === source.rank);
  const rivals = hasRivals ? others.filter(({ server, url }) => server || url) : [];
  // A command on a folder compares the members of typed addresses with it, once it has a session.
  const isForeignFile = use === 'folder' && source.file !== undefined && own === undefined;
  const isDecided = source.rank === 'option' && !isForeignFile;
  if (here !== undefined && !isDecided && (!own || realPathOf(own) !== realPathOf(here))) {
    // Two copies of a folder have the same addresses, but only one of them can be changed.
    if (own !== undefined && use === 'folder')
      throw refusal(`${source.name} is in the folder ${own}, but the folder ${here} is here`, here);
    rivals.push(
      ...new Target({ folder: here }, { environment: {} }).sources.filter(({ server }) => server),
    );
  }
  for (const rival of rivals) {
    const { isSameEnsemble } = await import('./same-ensemble.ts');
    if (!(await isSameEnsemble(target, rival)))
      throw refusal(`${textOf(source)}, but ${textOf(rival)}`, here);
  }
}

/** The folder that has the `client.properties` of a user, or that of `meerkat ensemble`. */
function folderOf(file: string | undefined): { path: string; isTrial: boolean } | undefined {
  if (file === undefined) return undefined;
  const directory = dirname(realPathOf(file));
  const isTrial = basename(directory) === 'local' && isEnsembleFolder(dirname(directory));
  const path = dirname(isTrial ? directory : dirname(directory));
  if (!isEnsembleFolder(path)) return undefined;
  const nearby = relative('.', path) || '.';
  return { path: nearby.startsWith('..') ? path : nearby, isTrial };
}

function textOf({ name, server, url }: AddressSource): string {
  return `${name} names ${server ?? url}`;
}

/** The remedy is the running command with `--folder`, which the shell takes before its command. */
function refusal(reason: string, folder: string | undefined): CliError {
  const words = process.argv.slice(2);
  // The former `restore --path` has no such option.
  const isUsable =
    words[0] !== 'restore' && !words.some((word) => /^--?(f$|folder|client-conf)/.test(word));
  words.splice(words[0] === 'shell' ? 1 : words.length, 0, '--folder', folder ?? '');
  const line = folder && isUsable ? ` For the folder, run: ${commandLine(words)}` : '';
  const message = `Cannot tell which ensemble is meant: ${reason}. Name one with an option.${line}`;
  return new CliError(message, invalidInvocation);
}
