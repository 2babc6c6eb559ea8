/** The remedies for admin servers that cannot be reached. */
import { isLoopbackUrl } from './admin-origin.ts';

/** For a failure that says nothing about its cause. */
export const silenceHint: string =
  'If the member is down, run the command on another one, or name that with --url. Otherwise check that it runs without admin.enableServer=false, and that the URL has its admin.serverPort.';

/** The consequence of `admin.openTo=all`. */
export const openPortRisk: string =
  'Everyone who reaches the port can then use the API and the console as far as ACLs allow, and without HTTPS, passwords travel in clear text.';

/**
 * Returns the remedy for origins that have refused the connection, if one is on another machine.
 * An ensemble with HTTPS usually comes from `meerkat init`, which opens the port.
 */
export function remoteRefusalHint(origins: readonly string[]): string | undefined {
  const remote = origins.find((origin) => !isLoopbackUrl(origin));
  if (remote === undefined) return undefined;
  if (remote.startsWith('https:'))
    return 'If the member is down, name another one with --url. Otherwise run the command on the member: without admin.enableServer=true, its admin server listens only on 127.0.0.1.';
  return [
    'Run the command on a member that is up: by default, the admin server listens only on 127.0.0.1.',
    'To open it, set admin.enableServer=true and admin.openTo=all in each zoo.cfg.',
    openPortRisk,
    'If it is open already, check that the member runs, and that the URL has its admin.serverPort.',
  ].join(' ');
}
