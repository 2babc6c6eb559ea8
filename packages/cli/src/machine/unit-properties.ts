/** Reads the settings of the service from the output of `systemctl show` and the files it names. */
import { resolve } from 'node:path';
import { type Mount, mountProperties, mountsOf } from './mounts.ts';

/** The values of the options `-Dkey=value`, by key. */
export type ServiceOptions = ReadonlyMap<string, string>;

/** `User` and `Group` of a unit. An empty group stands for that of the user. */
export interface Account {
  readonly user: string;
  readonly group: string;
}

/** The settings with which systemd starts the server, including drop-ins. */
export interface Service {
  /** Empty without a unit. The other fields then describe the one that `set-up` installs. */
  readonly unitFile: string;
  readonly isEnabled: boolean;
  readonly account: Account;
  readonly otherGroups: readonly string[];
  readonly workingDirectory: string;
  /** The zoo.cfg. */
  readonly file: string;
  /** Whether `ZOOCFG` in /etc/default/meerkat can name another one. */
  readonly isFileChangeable: boolean;
  readonly options: ServiceOptions;
  readonly variables: ReadonlyMap<string, string>;
  /** The values of `EnvironmentFile`, which may have wildcards. */
  readonly environmentFiles: readonly string[];
  readonly mounts: readonly Mount[];
}

/** As in Debian's packages of Meerkat and ZooKeeper. */
export const usualAccount: Account = { user: 'zookeeper', group: 'zookeeper' };
export const environmentPath = '/etc/default/meerkat';
/** The variables for the store of the backup. */
export const backupEnvironmentPath = '/etc/meerkat/backup.env';
/** The `StateDirectory`, in which `set-up` installs a member. */
export const home = '/var/lib/meerkat';

/** The properties that `parseService` needs. */
export const propertyNames: string = `FragmentPath,UnitFileState,User,Group,SupplementaryGroups,WorkingDirectory,Environment,EnvironmentFiles,ExecStart,${mountProperties}`;

/**
 * @param shown lines of the form `property=value`; the text of a unit also works
 * @param readFile returns the text of an `EnvironmentFile`; an empty one if it is missing
 */
export function parseService(shown: string, readFile: (path: string) => string): Service {
  const all = (name: string): string[] =>
    Array.from(shown.matchAll(new RegExp(`^${name}=(.*)$`, 'gm')), ([, value = '']) => value);
  const last = (name: string): string => all(name).at(-1) ?? '';
  const words = (name: string): string[] => all(name).flatMap(wordsOf);
  const files = all('EnvironmentFiles?').map(
    (value) => value.replace(/^-| \(ignore_errors=\w+\)$/g, '') || environmentPath,
  );
  const inFiles = (paths: readonly string[]) => paths.map(readFile).flatMap(assignmentsIn);
  const variables = new Map([...words('Environment').map(splitAssignment), ...inFiles(files)]);
  const command = last('ExecStart').replace(/^.*? argv\[]=| ; ignore_errors=.*$/g, '');
  const { file, options } = parseArguments(expand(command, variables));
  const workingDirectory = resolve('/', last('WorkingDirectory').replace(/^[!-]/, ''));
  const laterFiles = files.slice(files.lastIndexOf(environmentPath) + 1);
  return {
    unitFile: last('FragmentPath'),
    isEnabled: last('UnitFileState') === 'enabled',
    account: { user: last('User') || 'root', group: last('Group') },
    otherGroups: words('SupplementaryGroups'),
    workingDirectory,
    // A script in place of the server can only be expected to use the variable.
    file: resolve(workingDirectory, file ?? variables.get('ZOOCFG') ?? '/etc/meerkat/zoo.cfg'),
    isFileChangeable:
      (file === undefined || command.includes('ZOOCFG')) &&
      files.includes(environmentPath) &&
      !new Map(inFiles(laterFiles)).has('ZOOCFG'),
    options,
    variables,
    environmentFiles: files,
    mounts: mountsOf(words),
  };
}

/** Reads an `EnvironmentFile`. Quotes count only at the start of a value. */
function assignmentsIn(text: string): [string, string][] {
  const lines = text.matchAll(
    /^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:\\[\s\S]|[^"\\])*)"|'([^']*)')?((?:\\\n|.)*)/gm,
  );
  return Array.from(lines, ([, name = '', double = '', single = '', plain = '']) => [
    name,
    double.replace(/\\(?:\n|(["\\`$]))/g, '$1') +
      single +
      plain.trim().replace(/\\(?:\n|(.))/g, '$1'),
  ]);
}

/** systemd splits the value of `$NAME` into words, but not that of `${NAME}`. */
function expand(command: string, variables: ReadonlyMap<string, string>): string[] {
  const get = (name: string): string => variables.get(name) ?? '';
  return wordsOf(command).flatMap((word) =>
    /^\$\w+$/.test(word)
      ? wordsOf(get(word.slice(1)))
      : word.replace(/\$\{(\w+)}/g, (_, name: string) => get(name)),
  );
}

/** Reads the arguments of `meerkat server`. */
function parseArguments(
  words: readonly string[],
): Pick<Service, 'options'> & { file: string | undefined } {
  const options = new Map<string, string>();
  const rest = words.includes('server') ? words.slice(words.indexOf('server') + 1) : [];
  let file: string | undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, attached] = /^(-D|--[\w-]+)=?(.*)$/s.exec(word) ?? [];
    if (name === undefined) file = word;
    else {
      const value = attached || (rest.shift() ?? '');
      if (name === '-D' || name === '--define') options.set(...splitAssignment(value));
    }
  }
  return { file, options };
}

function wordsOf(text: string): string[] {
  const words = text.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+/gs) ?? [];
  return words.map((word) =>
    word.replace(
      /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/gs,
      (_, double?: string, single?: string, escaped?: string) =>
        (double ?? single)?.replace(/\\(.)/gs, '$1') ?? escaped ?? '',
    ),
  );
}

function splitAssignment(text: string): [string, string] {
  const [name = '', ...value] = text.split('=');
  return [name, value.join('=')];
}
