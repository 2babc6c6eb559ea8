/** Plans the changes of the files of systemd. Each function returns no step if there is none. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { launcherArguments } from '../../base/invocation.ts';
import { confinementOf, reloadService } from '../../machine/service.ts';
import { serviceCommand } from '../../machine/service-command.ts';
import type { User } from '../../machine/service-user.ts';
import { environmentPath, type Service } from '../../machine/unit-properties.ts';
import { heading, unitText } from '../../machine/unit-text.ts';
import type { Step } from './step.ts';

const unitPath = '/etc/systemd/system/meerkat.service';
/** It sorts before the `override.conf` of `systemctl edit`, which therefore prevails. */
const dropInPath = `${unitPath}.d/10-set-up.conf`;

/** Writes a unit that runs this program, unless a package or the operator has installed one. */
export function unitSteps(service: Service, { uid, gid }: User): Step[] {
  const before = service.unitFile === '' ? heading : readFileSync(service.unitFile, 'utf8');
  if (!before.startsWith(heading)) return [];
  const { execPath, argv0, env } = process;
  const searchPath = env.PATH ?? '';
  const command = serviceCommand({ execPath, argv0, searchPath, launcher: launcherArguments });
  // The data belongs to the user in force, even if that was written into this file.
  const text = unitText(command).replace(
    /^(User|Group)=.*/gm,
    (line, key: string) => new RegExp(`^${key}=.*`, 'm').exec(before)?.[0] ?? line,
  );
  if (text === before) return [];
  const [program = '', ...args] = command;
  const isHidden = command.some((path) => confinementOf(service, path) === 'hidden');
  if (isHidden || spawnSync(program, [...args, '--version'], { uid, gid, cwd: '/' }).status !== 0) {
    throw new Error(
      `Cannot install the service: its user cannot run ${command.join(' ')}. Install Node.js and Meerkat for all users, outside of /home and /root`,
    );
  }
  return [
    { text: `Write ${unitPath}, for the next start.`, run: () => write(unitPath, text, 'w') },
  ];
}

/** Adds lines to the section `[Service]` of the unit. */
export function dropInSteps(lines: readonly string[]): Step[] {
  if (lines.length === 0) return [];
  const text = [...(existsSync(dropInPath) ? [] : [heading, '[Service]']), ...lines, ''].join('\n');
  return [
    { text: `Add ${lines.join(', ')} to ${dropInPath}.`, run: () => write(dropInPath, text, 'a') },
  ];
}

/** Lets the service start with this zoo.cfg. */
export function fileSteps({ file, isFileChangeable }: Service, wanted: string): Step[] {
  if (file === wanted) return [];
  if (!isFileChangeable) {
    throw new Error(
      `Cannot let the service read ${wanted}: its unit does not take ZOOCFG from ${environmentPath}. Write ZOOCFG=${file} there, make that the last EnvironmentFile of the unit, and end its ExecStart with \${ZOOCFG}`,
    );
  }
  const effect = existsSync(file) ? ` From then on, ${file} has no effect.` : '';
  return [
    {
      text: `Set ZOOCFG=${wanted} in ${environmentPath}.${effect}`,
      run: () => write(environmentPath, `\nZOOCFG=${wanted}\n`, 'a'),
    },
  ];
}

function write(path: string, text: string, flag: 'a' | 'w'): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { flag, flush: true });
  reloadService();
}
