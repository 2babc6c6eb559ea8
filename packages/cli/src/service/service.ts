/** The unit `meerkat.service` of systemd, and its environment. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { launcherArguments } from '../base/invocation.ts';
import { serviceCommand } from './service-command.ts';
import { hiddenPlaces, runTool, type User } from './service-user.ts';

const unitPath = '/etc/systemd/system/meerkat.service';
const environmentPath = '/etc/default/meerkat';
/** The variables for the store of the backup. */
export const backupEnvironmentPath = '/etc/meerkat/backup.env';
const heading = '# Written by meerkat set-up. Change it with: systemctl edit meerkat';

/** Runs a verb of systemctl on the service. */
export function systemctl(verb: 'enable' | 'start' | 'stop'): void {
  runTool('systemctl', verb, 'meerkat');
}

/** Whether the process of a service runs. */
export function isActive(service = 'meerkat'): boolean {
  return spawnSync('systemctl', ['is-active', service]).status === 0;
}

/** The file of the unit; empty if there is none. @throws Error without systemd */
export function findUnit(): string {
  try {
    return runTool('systemctl', 'show', '--property=FragmentPath', '--value', 'meerkat');
  } catch (error) {
    throw new Error(
      `${(error as Error).message}\nThe set-up needs systemd. Without it, let your supervisor run: meerkat server <directory>/zoo.cfg`,
    );
  }
}

/**
 * Writes a unit that runs this program, unless a package or the operator has installed one.
 *
 * @returns the file, if it is new or changed
 */
export function installUnit(user: User): string | null {
  const found = findUnit();
  const before = found === '' ? heading : readFileSync(found, 'utf8');
  if (!before.startsWith(heading)) return null;
  const { execPath, argv0, env } = process;
  const searchPath = env.PATH ?? '';
  const command = serviceCommand({ execPath, argv0, searchPath, launcher: launcherArguments });
  const text = unitText(command);
  if (text === before) return null;
  const [program = '', ...args] = command;
  const isHidden = command.some((path) => hiddenPlaces.test(realpathSync(path)));
  if (isHidden || spawnSync(program, [...args, '--version'], { ...user, cwd: '/' }).status !== 0) {
    throw new Error(
      `Cannot install the service: its user cannot run ${command.join(' ')}. Install Node.js and Meerkat for all users, outside of /home and /root`,
    );
  }
  mkdirSync(dirname(unitPath), { recursive: true });
  writeFileSync(unitPath, text, { flush: true });
  runTool('systemctl', 'daemon-reload');
  return unitPath;
}

/** The file with the variables of the service; empty if it is missing, or only for root. */
export function environmentText(): string {
  try {
    return readFileSync(environmentPath, 'utf8');
  } catch (error) {
    if (['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

/** The zoo.cfg with which the service starts. */
export function configuredFile(): string {
  const last = [...environmentText().matchAll(/^\s*ZOOCFG=["']?(.*?)["']?\s*$/gm)].at(-1);
  return last?.[1] ?? '/etc/meerkat/zoo.cfg';
}

/** Lets the service start with this zoo.cfg. */
export function configureFile(path: string): void {
  if (configuredFile() === path) return;
  mkdirSync(dirname(environmentPath), { recursive: true });
  appendFileSync(environmentPath, `\nZOOCFG=${path}\n`, { flush: true });
}

/** The lines of `deploy/systemd/meerkat.service`, which has the reasons, with another command. */
export function unitText(command: readonly string[]): string {
  return `${heading}
[Unit]
Description=Meerkat, a ZooKeeper server
Documentation=https://zookeeper.apache.org/
Wants=network-online.target
After=network-online.target
Conflicts=zookeeper.service
After=zookeeper.service
StartLimitIntervalSec=0

[Service]
Type=simple
User=zookeeper
Group=zookeeper
Environment=ZOOCFG=/etc/meerkat/zoo.cfg
EnvironmentFile=-${environmentPath}
EnvironmentFile=-${backupEnvironmentPath}
ExecStart=${command.map(unitWord).join(' ')} server $MEERKAT_OPTS \${ZOOCFG}
KillSignal=SIGTERM
TimeoutStopSec=15
Restart=always
RestartSec=2
OOMPolicy=continue
LimitNOFILE=65536
StateDirectory=meerkat
StateDirectoryMode=0750
NoNewPrivileges=yes
ProtectHome=yes
ProtectSystem=full
ReadWritePaths=-/etc/meerkat -/etc/zookeeper

[Install]
WantedBy=multi-user.target
`;
}

/** Quotes a path as systemd.syntax(7) asks. `%` and `$` are escaped by doubling them. */
function unitWord(path: string): string {
  return /^[\w/@.+-]+$/.test(path) ? path : JSON.stringify(path).replace(/[%$]/g, '$&$&');
}
