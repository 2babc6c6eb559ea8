/**
 * Tells the folder of a new backup store from one whose volume is not mounted. Both are empty, so
 * a store is new only if `set-up`, `backup init`, the chart or the operator has declared it.
 */
import {
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isInside, realPathOf } from './service.ts';

/** The mounts of a machine, in the format of fstab(5). A table that it lacks is empty. */
export interface MountTables {
  /** The mounts that the machine is meant to have. */
  readonly declared: string;
  /** The mounts that this process sees. The last one at a path hides the others. */
  readonly present: string;
}

/**
 * Declares a folder a new store, with an empty file in it. Nothing removes that file: it is on the
 * volume of the store, so it is out of sight whenever that is not mounted.
 */
export function declareStore(folder: string): void {
  writeFileSync(join(folder, declarationName), '', { flag: 'a', flush: true });
}

/** Whether `declareStore` or the creation of a repository has made a folder a store. */
export function isDeclared(folder: string): boolean {
  return [declarationName, 'repository.json'].some((name) => existsSync(join(folder, name)));
}

/**
 * Returns why a folder without a backup may not be the real store; null if it is a new one.
 *
 * @param chartStore the store that the chart declares, since Kubernetes starts no pod without its
 *   volumes. The folder may be missing directly in a volume.
 */
export function doubtOfStore(
  folder: string,
  chartStore: string = process.env.MEERKAT_NEW_STORE ?? '',
  tables: () => MountTables = readMountTables,
): string | null {
  // The access comes first, because it makes an automounter mount the volume.
  const exists = existsSync(folder);
  const { declared, present } = tables();
  const isOfChart =
    chartStore !== '' &&
    resolve(chartStore) === folder &&
    (exists || volumesOf(present).includes(realPathOf(dirname(folder))));
  const isNew = isOfChart || isDeclared(folder);
  return unmountedText(folder, declared) ?? (isNew ? null : undeclaredText(folder));
}

/**
 * Returns why `set-up` must not declare a folder that it has not created; null if it may. The
 * folder has to be a mounted volume, or directly in one.
 */
export function doubtOfDeclaration(
  folder: string,
  tables: () => MountTables = readMountTables,
): string | null {
  const path = realPathOf(folder);
  const { declared, present } = tables();
  const isOnVolume = volumesOf(present).some(
    (volume) => volume === path || volume === dirname(path),
  );
  return unmountedText(folder, declared) ?? (isOnVolume ? null : undeclaredText(folder));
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
  const isNew = volumesOf(present).includes(parent) || !mayHideVolume(folder);
  return unmountedText(folder, declared) ?? (isNew ? null : undeclaredText(folder));
}

const declarationName = '.new-store';

/** Unlike `backup init`, this remedy needs neither an installed zoo.cfg nor a running container. */
function undeclaredText(folder: string): string {
  return `${folder} has no backup store. Mount its volume. Only if the store is new, create the empty file ${join(folder, declarationName)}, in a folder that belongs to the server's user`;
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
