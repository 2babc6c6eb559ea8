/** Asks systemd about the unit `meerkat.service`, and controls it. */
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { readEnvironmentFiles } from './environment-files.ts';
import { confinements, decidingMount, type Mount } from './mounts.ts';
import { runTool } from './run-tool.ts';
import { parseService, propertyNames, type Service } from './unit-properties.ts';
import { unitText } from './unit-text.ts';

/** Runs a verb of systemctl on the service. */
export function systemctl(verb: 'enable' | 'start' | 'stop' | 'restart'): void {
  runTool('systemctl', verb, 'meerkat');
}

/** Whether the process of a service runs. */
export function isActive(service = 'meerkat'): boolean {
  return spawnSync('systemctl', ['is-active', service]).status === 0;
}

/** Kept, since a command that acts as the user of the service may not read its variables. */
let known: Service | null | undefined;

/** Returns the settings of the service; null without systemd. */
export function findService(): Service | null {
  if (known !== undefined) return known;
  const args = ['show', `--property=${propertyNames}`, 'meerkat'];
  const { status, stdout } = spawnSync('systemctl', args, { encoding: 'utf8' });
  const shown = /^FragmentPath=./m.test(stdout) ? stdout : unitText(['meerkat']);
  known = status === 0 ? parseService(shown, readEnvironmentFiles) : null;
  return known;
}

/** Returns the service, if it starts with this zoo.cfg. */
export function serviceOf(file: string): Service | null {
  const service = findService();
  return service !== null && realPathOf(service.file) === realPathOf(file) ? service : null;
}

/** Lets systemd and this command read the changed files of the service. */
export function reloadService(): void {
  runTool('systemctl', 'daemon-reload');
  known = undefined;
  findService();
}

/** Says how the unit keeps the server from writing at a path; null if it does not. */
export function confinementOf(service: Service, path: string): 'hidden' | 'readOnly' | null {
  const mount = mountAt(service, path);
  return mount === undefined ? null : confinements[mount.effect];
}

/**
 * Returns the change of the unit that a confined path needs; null if it needs none, or only
 * `ReadWritePaths`. That reveals nothing, and yields to a read-only mount of the same path.
 */
export function remedyFor(service: Service, path: string): string | null {
  const mount = mountAt(service, path);
  if (mount === undefined || confinements[mount.effect] === null) return null;
  const isFinal = confinements[mount.effect] === 'hidden' || mount.path === realPathOf(path);
  return isFinal ? mount.remedy : null;
}

function mountAt({ mounts }: Service, path: string): Mount | undefined {
  const resolved = mounts.map((mount) => ({ ...mount, path: realPathOf(mount.path) }));
  resolved.sort((a, b) => b.path.length - a.path.length);
  const [atName, atTarget] = [path, realPathOf(path)].map((each) =>
    decidingMount(resolved.filter((mount) => isInside(each, mount.path))),
  );
  // A hidden link cannot be followed.
  return atName !== undefined && confinements[atName.effect] === 'hidden' ? atName : atTarget;
}

/** Whether a path is a directory itself, or below it. */
export function isInside(path: string, directory: string): boolean {
  return `${path}/`.startsWith(join(directory, '/'));
}

/** Resolves the links in the part of a path that exists. */
export function realPathOf(path: string): string {
  const parent = dirname(resolve(path));
  if (existsSync(path)) return realpathSync(path);
  return parent === path ? path : join(realPathOf(parent), basename(path));
}
