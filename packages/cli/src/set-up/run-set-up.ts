import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { Cluster, type ClusterMember } from '@meerkat/api';
import { stopText } from '@meerkat/api/text';
import { errorText } from '@meerkat/protocol';
import { poll } from '../base/poll.ts';
import { printLine, printNote, runOperation } from '../base/run-operation.ts';
import { Connection } from '../connection/connection.ts';
import { readSettings, valuesOf } from '../init/settings-file.ts';
import { AdminClient, AdminError } from '../status/admin-client.ts';
import { hasDatabase, Installation } from './installation.ts';
import { type MemberDirectory, readMemberDirectory } from './member-directory.ts';
import {
  configuredFile,
  configureFile,
  findUnit,
  installUnit,
  isActive,
  systemctl,
} from './service.ts';
import { asUser, handOver, prepareDirectory, serviceUser, type User } from './service-user.ts';

/** The options of `meerkat set-up`. */
export interface SetUpOptions {
  readonly start: boolean;
  /** In seconds. */
  readonly wait: number;
}

const home = '/var/lib/meerkat';
const zooCfg = join(home, 'zoo.cfg');

/** Runs `meerkat set-up`. */
export function runSetUp(path: string, options: SetUpOptions): Promise<void> {
  return runOperation({}, async () => {
    if (process.platform !== 'linux' || process.geteuid?.() !== 0) {
      throw new Error('Cannot set this machine up: that needs root on Linux. Run it with sudo');
    }
    const directory = readMemberDirectory(path);
    for (const warning of directory.warnings) printNote(`Warning: ${warning}`);
    const installation = new Installation(home, directory);
    await checkMachine(directory);
    const user = serviceUser();
    await prepareDirectories(directory, installation, user);
    const unit = installUnit(user);
    if (unit !== null) printLine(`Wrote ${unit}, for the next start.`);
    await install(directory, installation, user, options);
  });
}

async function install(
  { id }: MemberDirectory,
  installation: Installation,
  user: User,
  { start, wait }: SetUpOptions,
): Promise<void> {
  const { isUpdate, changedKeys } = installation;
  const wasActive = isActive();
  await asUser(user, () => installation.removeFormerOwner());
  const files = await asUser(user, () => installation.writeFiles());
  if (isUpdate && files.length > 0) printLine(`Updated ${files.join(', ')} in ${home}.`);
  // With --no-start, a reboot before the restore must not start the member with its first data.
  if (start) systemctl('enable');
  if (wasActive && isUpdate && changedKeys.length === 0 && configuredFile() === zooCfg) {
    return printLine(`Member ${id} runs with these settings. It needs no restart.`);
  }
  const mustServe = wasActive && installation.hasJoined;
  if (isUpdate && changedKeys.length > 0) printLine(`Changed settings: ${changedKeys.join(', ')}.`);
  if (mustServe) await untilSafeToStop(id, wait);
  // Also a service that systemd is about to restart.
  systemctl('stop');
  await asUser(user, () => installation.writeSettings());
  configureFile(zooCfg);
  if (!start && !wasActive) {
    return printLine(
      `Member ${id} is set up in ${home}. To start it: systemctl enable --now meerkat`,
    );
  }
  systemctl('start');
  await untilStarted(id, mustServe, wait);
  if (mustServe) return printLine(`Member ${id} has restarted, and serves.`);
  printLine(`Member ${id} is set up in ${home}, and runs as the service meerkat.`);
  printLine('meerkat status shows when it serves. A new ensemble waits for all its voters.');
}

/** Refuses a machine without systemd, with another server, or without the member's address. */
async function checkMachine({ path, id, host }: MemberDirectory): Promise<void> {
  const refusal = (why: string): Error => new Error(`Cannot set up ${path}: ${why}`);
  findUnit();
  if (isActive('zookeeper')) {
    throw refusal('the service zookeeper runs here, and would be stopped. See docs/migrating.md');
  }
  const file = configuredFile();
  const other = file !== zooCfg && existsSync(file) && valuesOf(readSettings(file)).get('dataDir');
  if (other && hasDatabase(resolve(dirname(file), other))) {
    throw refusal(
      `the service has the data of another server, that of ${file}. If it is needless, run systemctl stop meerkat, and move ${join(other, 'version-2')} away`,
    );
  }
  if (host === null) return;
  const probe = createServer().listen(0, host);
  try {
    await once(probe, 'listening');
  } catch (error) {
    throw refusal(
      `member ${id} is ${host}, which is not this machine (${errorText(error)}). Use the directory of this machine, or correct DNS. Behind NAT, add quorumListenOnAllIPs=true to its zoo.cfg`,
    );
  } finally {
    probe.close();
  }
}

async function prepareDirectories(
  { settings }: MemberDirectory,
  { logDirectory }: Installation,
  user: User,
): Promise<void> {
  // A new disk belongs to root. A running server has its files, and deletes some at any time.
  if (!isActive()) handOver(home, user);
  await prepareDirectory('dataDir', join(home, 'data'), user);
  await prepareDirectory('dataLogDir', logDirectory, user);
  const store = valuesOf(settings).get('backup.store') ?? '';
  if (store === '' || store.startsWith('s3:')) return;
  await prepareDirectory('backup.store', resolve(home, store), user, true);
}

async function untilSafeToStop(id: number, wait: number): Promise<void> {
  const remedy = 'To restart it anyway, run systemctl stop meerkat, and then this command again';
  let reported = '';
  const isSafe = await poll(wait * 1000, async () => {
    const own = await askMember();
    if (!(own instanceof AdminError) && own.stop.safe) return true;
    const reason = own instanceof AdminError ? own.message : stopText(own, 'en').sentence;
    if (reason !== reported) printLine(`Waiting to restart member ${id}. ${reason} ${remedy}.`);
    reported = reason;
    return false;
  });
  if (isSafe) return;
  throw new Error(`Cannot restart member ${id} safely, so it keeps its settings. ${remedy}`);
}

/** @param mustServe otherwise, it is enough that the server answers */
async function untilStarted(id: number, mustServe: boolean, wait: number): Promise<void> {
  const failure = (what: string): Error =>
    new Error(`Member ${id} is set up, but ${what}. Read its log: journalctl -u meerkat -n 20`);
  const hasStarted = await poll(wait * 1000, async () => {
    if (!isActive()) throw failure('its server has exited');
    const own = await askMember();
    if (own instanceof AdminError) return false;
    return !mustServe || ['leader', 'follower', 'observer'].includes(own.state);
  });
  if (!hasStarted) throw failure(`does not ${mustServe ? 'serve' : 'answer'} after ${wait} s`);
}

/** The member on this machine, as it sees itself. */
async function askMember(): Promise<ClusterMember | AdminError> {
  const connection = new Connection({ clientConfiguration: join(home, 'client.properties') });
  const client = new AdminClient({ urls: connection.adminUrls(true), tls: connection.tls });
  try {
    const { members } = await client.get('/cluster', Cluster, { fresh: true });
    const message = 'It is not among its members.';
    return (
      members.find(({ self }) => self) ?? new AdminError({ code: 'NOTSERVING', message, hint: '' })
    );
  } catch (error) {
    if (error instanceof AdminError) return error;
    throw error;
  }
}
