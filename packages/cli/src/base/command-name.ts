import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
// Each server loads this file, but needs no second copy of the whole protocol.
import { shellWord } from '@meerkat/protocol/shell-word';

/** The circumstances in which a user types the command. */
export interface Terminal {
  /** The working directory. */
  readonly folder: string;
  /** The variable PATH. */
  readonly searchPath: string;
  /** Whether the folder and PATH are those of a service, and not of the reader of its log. */
  readonly isService?: boolean;
}

/**
 * Finds the shortest words that start a program. They are `npx meerkat` only where npx finds this
 * very program, because elsewhere npx downloads a package of that name.
 *
 * @param started the executable or the script, or a link to it
 */
export function findCommandName(
  started: string,
  { folder, searchPath, isService }: Terminal,
): string {
  // The links of npm lead to the launcher, which imports the build.
  const program = started.replace(/[.]build\/\w+\/node_modules\/@meerkat\//, 'packages/');
  const isProgram = (path: string | undefined): path is string =>
    path !== undefined && existsSync(program) && realpathSync(path) === realpathSync(program);
  if (isProgram(nearestLink(folder))) return 'npx meerkat';
  const onPath = searchPath
    .split(delimiter)
    // npm adds these folders only for the programs that it starts.
    .filter((entry) => !/node_modules[\\/][.]bin$/.test(entry))
    .map((entry) => resolve(folder, entry, 'meerkat'));
  if (isProgram(onPath.find((path) => existsSync(path)))) return 'meerkat';
  const globalLink = program.replace(/\/lib\/node_modules\/.*/, '/bin/meerkat');
  const isGlobal = globalLink.endsWith('/bin/meerkat') && existsSync(globalLink);
  if (isService && isGlobal && isProgram(globalLink)) return 'meerkat';
  const link = nearestLink(dirname(program));
  if (!isProgram(link)) return `${/[.]m?js$/.test(program) ? 'node ' : ''}${shellWord(program)}`;
  const source = npxSource(resolve(link, '../../..'));
  return source === undefined ? shellWord(link) : `npx ${shellWord(source)}`;
}

/** The link of npm to a command `meerkat`, in a folder or above it. */
function nearestLink(folder: string): string | undefined {
  const link = join(folder, 'node_modules', '.bin', 'meerkat');
  if (existsSync(link)) return link;
  return dirname(folder) === folder ? undefined : nearestLink(dirname(folder));
}

/**
 * The argument for which npx has filled a folder of its cache. Undefined for other folders, and for
 * an address with a password or token, which must not get into a log.
 */
function npxSource(project: string): string | undefined {
  try {
    const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8')) as {
      _npx?: { packages: readonly string[] };
    };
    const [source, ...others] = manifest._npx?.packages ?? [];
    return others.length > 0 || /:\/\/(?!git@)[^/]*@|[?]/.test(source ?? '') ? undefined : source;
  } catch {
    return undefined;
  }
}
