/** Asks systemd about the unit `meerkat.service`, and controls it. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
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
  known = status === 0 ? parseService(shown, textOf) : null;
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
  const real = realPathOf(path);
  const isIn = (places: readonly string[], each = real): boolean =>
    places.some((place) => isInside(each, realPathOf(place)));
  if (isIn(service.mounted)) return null;
  if (isIn(service.hidden) || isIn(service.hidden, path)) return 'hidden';
  return isIn(service.readOnly) && !isIn(service.writable) ? 'readOnly' : null;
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

/** Empty if the file is missing, or only for root. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}
