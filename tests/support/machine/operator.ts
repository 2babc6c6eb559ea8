/** The steps of an operator on the emulated machine. */
import assert from 'node:assert/strict';
import { scriptsOf } from '../guides.ts';
import type { Machine } from './machine.ts';

/** Returns a script of a page in `docs/`, as it is printed below a heading. */
export function printed(page: string, heading: string, index = 0): string {
  const script = scriptsOf(`${page}.md`).get(`${heading} ${index}`);
  return script ?? assert.fail(`${page}.md has no script ${index} below "${heading}"`);
}

export function installPackage(machine: Machine): Promise<string> {
  return machine.run(`cd /run/tests\n${printed('guides/installing', 'Debian package')}`);
}

/** Waits until a server serves clients, and returns the line with its version. */
export function untilServing(machine: Machine, port = 2181): Promise<string> {
  return machine.until(`echo srvr | nc -w 20 127.0.0.1 ${port} | grep '^Zookeeper version'`);
}

/** Returns a property of the service `meerkat`. */
export function serviceProperty(machine: Machine, name: string): Promise<string> {
  return machine.run(`systemctl show --value --property=${name} meerkat`);
}
