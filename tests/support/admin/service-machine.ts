import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { temporaryDirectory } from '../../harness/paths.ts';

/**
 * Returns the variables of a machine whose service starts with a zoo.cfg. For its commands, nothing
 * listens on the default ports: they would prefer such a server, as that of `npm start`.
 */
export function machineWith(zooCfg: string): Record<string, string> {
  const folder = temporaryDirectory('machine');
  const properties = `FragmentPath=/meerkat.service\nExecStart=meerkat server ${zooCfg}`;
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\necho '${properties}'\n`, { mode: 0o755 });
  const preload = new URL('closed-default-ports.js', import.meta.url);
  return {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${preload.href}`,
    PATH: `${folder}${delimiter}${process.env.PATH}`,
    MEERKAT_CLIENT_CONFIGURATION: '',
    XDG_STATE_HOME: folder,
  };
}
