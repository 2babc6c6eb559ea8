/** Tells the folder of a new backup store from one whose volume is not mounted. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { isInside, realPathOf } from './service.ts';

/** The mounts of a machine, in the format of fstab(5). A table that it lacks is empty. */
export interface MountTables {
  /** The mounts that the machine is meant to have. */
  readonly declared: string;
  /** The mounts that this process sees. The last one at a path hides the others. */
  readonly present: string;
}

/** A server without a history. */
export interface NewServer {
  /**
   * Whether it has the first data of `meerkat init`, which names a store that no member has used.
   */
  readonly isFromInit?: boolean;
  readonly configFile?: string | undefined;
}

/**
 * Returns why a folder without a backup may not be the real store; null if it is a new one.
 *
 * A missing folder is new if its parent is a mounted volume, as in a container. So it is in a
 * parent that does not look like a mount point, if the server has read its zoo.cfg from that parent
 * or has the first data of `meerkat init`.
 */
export function doubtOfStore(
  folder: string,
  { isFromInit = false, configFile }: NewServer,
  tables: () => MountTables = readMountTables,
): string | null {
  // The access comes first, because it makes an automounter mount the volume.
  const exists = statSync(folder, { throwIfNoEntry: false }) !== undefined;
  const { declared, present } = tables();
  const unmounted = unmountedText(folder, declared);
  if (exists || unmounted !== null) return unmounted;
  const parent = dirname(folder);
  if (!existsSync(parent)) return missingText(folder);
  const realParent = realpathSync(parent);
  if (volumesOf(present).includes(realParent)) return null;
  const hasConfigFile = configFile !== undefined && isInside(realPathOf(configFile), realParent);
  return (isFromInit || hasConfigFile) && !mayHideVolume(folder) ? null : missingText(folder);
}

/**
 * Returns why the folder of a store must not be created for a member without data, which would take
 * it for a new store; null if it may. Its parent has to exist.
 */
export function doubtOfCreation(
  folder: string,
  tables: () => MountTables = readMountTables,
): string | null {
  const parent = realpathSync(dirname(folder));
  const { declared, present } = tables();
  const isOnVolume = volumesOf(present).some((volume) => isInside(parent, volume));
  const isNew = isOnVolume || !mayHideVolume(folder);
  return unmountedText(folder, declared) ?? (isNew ? null : missingText(folder));
}

function missingText(folder: string): string {
  return `${folder} does not exist. Mount its volume. Only if the store is new, create the folder for the server's user`;
}

/** A mount point is empty while nothing is mounted, and a new machine lacks those in the root. */
function mayHideVolume(folder: string): boolean {
  const parent = dirname(folder);
  return dirname(parent) === parent || readdirSync(parent).length === 0;
}

/** Compares devices, since systemd mounts each path of `ReadWritePaths` onto itself. */
function unmountedText(folder: string, declared: string): string | null {
  const path = realPathOf(folder);
  const deviceOf = (at: string) => (existsSync(at) ? statSync(at).dev : undefined);
  for (const { point, options } of entriesOf(declared)) {
    // A bind mount can have the device of its parent.
    if (!point.startsWith('/') || /\br?bind\b/.test(options)) continue;
    const real = realPathOf(point);
    if (real === '/' || !isInside(path, real)) continue;
    const device = deviceOf(path) ?? deviceOf(real);
    if (device === undefined || device === deviceOf(dirname(real)))
      return `${point} is in /etc/fstab, but is not mounted. Mount it, or remove that line`;
  }
  return null;
}

/** The paths at which a file system other than the root and the automounter is mounted. */
function volumesOf(present: string): string[] {
  const types = new Map(entriesOf(present).map(({ point, type }) => [point, type]));
  return [...types].flatMap(([point, type]) => (point === '/' || type === 'autofs' ? [] : point));
}

function entriesOf(table: string): { point: string; type: string; options: string }[] {
  return table.split('\n').flatMap((line) => {
    const [source = '', escaped, type = '', options = ''] = line.trim().split(/\s+/);
    if (escaped === undefined || source.startsWith('#')) return [];
    const point = escaped.replace(/\\([0-7]{3})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    );
    return { point, type, options };
  });
}

function readMountTables(): MountTables {
  const read = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  return { declared: read('/etc/fstab'), present: read('/proc/self/mounts') };
}
