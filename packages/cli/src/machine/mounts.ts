/** The view of the file system that a unit gives its processes, by systemd.exec(5). */

/**
 * - `closed`: hidden, whatever is mounted below
 * - `empty`: hidden, except for what is bound below
 * - `bound`, `boundReadOnly`: a directory of the machine
 * - `readOnly`, `writable`: change the mode of what is visible
 */
type Effect = 'closed' | 'readOnly' | 'boundReadOnly' | 'bound' | 'empty' | 'writable';

/** A path that a setting of the unit names or implies. */
export interface Mount {
  readonly path: string;
  readonly effect: Effect;
  /** The change of the unit that removes it. */
  readonly remedy: string;
}

/** The properties that `mountsOf` needs. */
export const mountProperties =
  'ProtectSystem,ProtectHome,PrivateTmp,InaccessiblePaths,ReadOnlyPaths,ReadWritePaths,BindPaths,BindReadOnlyPaths,TemporaryFileSystem,StateDirectory,LogsDirectory,CacheDirectory,RuntimeDirectory,ConfigurationDirectory';

/**
 * Returns the mounts of a unit. Of those with the same path, systemd applies the first.
 *
 * @param words returns the words in all values of a property
 */
export function mountsOf(words: (property: string) => string[]): Mount[] {
  const implied = (name: string, effect: Effect, byValue: PathsByValue): Mount[] =>
    (byValue[words(name).at(-1) ?? ''] ?? []).map((path) => {
      return { path, effect, remedy: `add ${name}=no below [Service]` };
    });
  const listed = (name: string, effect: Effect, pathOf = (word: string) => word): Mount[] =>
    words(name).map((word) => {
      const path = pathOf(word.replace(/^[-+]+/, ''));
      return { path, effect, remedy: `take ${path} out of ${name}` };
    });
  return [
    ...listed('InaccessiblePaths', 'closed'),
    ...implied('ProtectHome', 'closed', { yes: homes }),
    ...listed('ReadOnlyPaths', 'readOnly'),
    ...implied('ProtectHome', 'readOnly', { 'read-only': homes }),
    ...implied('ProtectSystem', 'readOnly', {
      yes: system,
      full: [...system, '/etc'],
      strict: ['/'],
    }),
    ...listed('BindReadOnlyPaths', 'boundReadOnly', destinationOf),
    ...listed('BindPaths', 'bound', destinationOf),
    ...Object.entries(ownDirectories).flatMap(([name, parent]) =>
      listed(name, 'bound', (word) => `${parent}/${firstPart(word)}`),
    ),
    ...listed('TemporaryFileSystem', 'empty', firstPart),
    ...implied('ProtectHome', 'empty', { tmpfs: homes }),
    ...implied('PrivateTmp', 'empty', { yes: ['/tmp', '/var/tmp'] }),
    ...listed('ReadWritePaths', 'writable'),
  ];
}

/**
 * Returns the mount that hides a path, or else the one that decides on its mode.
 *
 * @param around the mounts that contain the path, the innermost first
 */
export function decidingMount(around: readonly Mount[]): Mount | undefined {
  const content = around.find(({ effect }) => effect !== 'readOnly' && effect !== 'writable');
  const closed = around.find(({ effect }) => effect === 'closed');
  return closed ?? (content?.effect === 'empty' ? content : around[0]);
}

/** The meaning of each effect for the server; null if it can write. */
export const confinements: Readonly<Record<Effect, 'hidden' | 'readOnly' | null>> = {
  closed: 'hidden',
  empty: 'hidden',
  readOnly: 'readOnly',
  boundReadOnly: 'readOnly',
  bound: null,
  writable: null,
};

type PathsByValue = Readonly<Record<string, readonly string[]>>;

const homes = ['/home', '/root', '/run/user'];
const system = ['/usr', '/boot', '/efi'];

/** The parents of the directories that systemd creates for a service. */
const ownDirectories = {
  StateDirectory: '/var/lib',
  LogsDirectory: '/var/log',
  CacheDirectory: '/var/cache',
  RuntimeDirectory: '/run',
  ConfigurationDirectory: '/etc',
};

function firstPart(word: string): string {
  return word.replace(/:.*/, '');
}

/** Of `source[:destination[:option]]`. */
function destinationOf(word: string): string {
  return word.split(':')[1] ?? word;
}
