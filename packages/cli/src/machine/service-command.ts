import { existsSync, realpathSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** The way in which a process was started. */
export interface Start {
  readonly execPath: string;
  /** The name of the executable, as it was given. */
  readonly argv0: string;
  /** The variable PATH. */
  readonly searchPath: string;
  /** See `launcherArguments`. */
  readonly launcher: readonly string[];
}

/**
 * Returns the command with which a service runs the same program. It keeps the links that the
 * operator has used, because their targets often have a version in their paths: after an update,
 * the service would keep the old version, and fail when that is removed.
 *
 * @param unfit the places whose links the service cannot rely on
 */
export function serviceCommand(start: Start, unfit: readonly RegExp[] = unfitPlaces): string[] {
  const { execPath, argv0, searchPath, launcher } = start;
  const linkTo = (file: string, links: readonly string[]): string => {
    const real = realpathSync(file);
    const leadsThere = (link: string) => existsSync(link) && realpathSync(link) === real;
    const fits = (link: string) => !unfit.some((places) => places.test(link));
    return links.filter(fits).find(leadsThere) ?? real;
  };
  const folders = argv0.includes('/') ? ['.'] : searchPath.split(delimiter);
  const links = [
    // A snap is started by a program of snapd, not through this link.
    ...(snapRevision.test(execPath) ? [execPath.replace(snapRevision, '$1/current/')] : []),
    ...folders.map((folder) => resolve(folder, argv0)),
  ];
  return [linkTo(execPath, links), ...launcher.map((script) => linkTo(script, [script]))];
}

const snapRevision = /(\/snap\/[^/]+)\/x?\d+\//;
/** The service cannot see the first ones, and the others do not outlast a reboot. */
const unfitPlaces = [/^\/(home|root)\//, /^\/(tmp|var\/tmp|run|dev\/shm)\//];
