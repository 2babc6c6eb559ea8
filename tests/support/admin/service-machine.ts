import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { temporaryDirectory } from '../paths.ts';

/** The variable with which a command finds no server on the default ports, as of `npm start`. */
export const withoutDefaultPorts = {
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${new URL('closed-default-ports.ts', import.meta.url).href}`,
};

/** Returns the variables of a machine whose service starts with a zoo.cfg. */
export function machineWith(zooCfg: string): Record<string, string> {
  const folder = temporaryDirectory('machine');
  const properties = `FragmentPath=/meerkat.service\nExecStart=meerkat server ${zooCfg}`;
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\necho '${properties}'\n`, { mode: 0o755 });
  return {
    ...withoutDefaultPorts,
    PATH: `${folder}${delimiter}${process.env.PATH}`,
    MEERKAT_CLIENT_CONFIGURATION: '',
    XDG_STATE_HOME: folder,
  };
}
