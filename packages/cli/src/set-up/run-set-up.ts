import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { parseQuorumConfig } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { hasSlowOpenSsl } from '@meerkat/server';
import { settingsPath } from '@meerkat/server/members';
import { printLine, printNote, runOperation } from '../base/run-operation.ts';
import { valuesOf } from '../init/settings-file.ts';
import { parseRevision } from '../init/settings-record.ts';
import { asService } from '../service/as-service.ts';
import { slowTlsText } from '../service/node-advice.ts';
import {
  configuredFile,
  configureFile,
  findUnit,
  installUnit,
  isActive,
  systemctl,
} from '../service/service.ts';
import { serviceOptions } from '../service/service-options.ts';
import {
  asUser,
  handOver,
  prepareDirectory,
  serviceUser,
  type User,
} from '../service/service-user.ts';
import { isConfigWritable } from './client-port.ts';
import { Installation } from './installation.ts';
import { LocalServer } from './local-server.ts';
import { type MemberDirectory, readMemberDirectory } from './member-directory.ts';
import type { Consent } from './settings-change.ts';

/** The options of `meerkat set-up`. */
export interface SetUpOptions extends Consent {
  readonly start: boolean;
  /** In seconds. */
  readonly wait: number;
  readonly dryRun?: boolean;
  readonly force?: boolean;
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
    const { id, warnings, settings } = directory;
    for (const warning of warnings) printNote(`Warning: ${warning}`);
    if (hasSlowOpenSsl()) printNote(`Note: ${slowTlsText('this machine')}.`);
    if (options.restore && !valuesOf(settings).get('backup.store')) {
      throw new Error(`Cannot restore ${path}: its zoo.cfg has no backup.store. Add that key`);
    }
    const installation = new Installation(home, directory, configuredFile(), serviceOptions());
    await checkMachine(directory);
    const serverWith = (place: string) =>
      new LocalServer(
        id,
        join(place, 'client.properties'),
        options.wait * 1000,
        installation.access.hasAdminServer,
      );
    // The machine's identity works also if the directory has older keys, or none.
    const asked = serverWith(installation.hasOwnTools ? home : path);
    installation.compare(await asked.withRecord((record) => record.settings(id)), options);
    await checkAccess(path, installation, options);
    printNotes(id, installation);
    if (options.dryRun) return printPlan(id, installation, options);
    const user = serviceUser();
    await prepareDirectories(directory, installation, user);
    const unit = installUnit(user);
    if (unit !== null) printLine(`Wrote ${unit}, for the next start.`);
    await install(id, installation, { user, server: serverWith(home) }, options);
  });
}

/** Refuses to enable `reconfig` for all clients, and a restart that can get no permit. */
async function checkAccess(
  path: string,
  installation: Installation,
  options: SetUpOptions,
): Promise<void> {
  const { access, presentAccess, isUpdate, hasJoined } = installation;
  if (!isUpdate || !hasJoined) return;
  const enablesReconfig = access.allowsReconfig && !presentAccess.allowsReconfig;
  if (
    enablesReconfig &&
    !options.openReconfig &&
    (await isConfigWritable(join(path, 'client.properties')))
  ) {
    throw new Error(
      `Cannot set up ${path}: it adds reconfigEnabled, and the ACL of /zookeeper/config then lets every client add and remove members. Run setAcl /zookeeper/config world:anyone:r in meerkat shell, or set reconfigEnabled=false for all members. To allow that on purpose, pass --open-reconfig`,
    );
  }
  if (
    !presentAccess.hasAdminServer &&
    !options.dryRun &&
    isActive() &&
    needsStop(installation, options)
  ) {
    throw new Error(
      `Cannot set up ${path}: without an admin server, the member gets no permit to restart. When all other members serve, run systemctl stop meerkat, and then this command again`,
    );
  }
}

function printNotes(id: number, installation: Installation): void {
  for (const key of installation.ignoredKeys) {
    printNote(
      `Warning: the change of ${key} has no effect, because the ensemble has this port in server.${id}. Change that line with reconfig in meerkat shell.`,
    );
  }
  if (installation.hasNewerFiles)
    printLine('This machine keeps its certificates, which are newer.');
}

/** Describes the changes of an update. Call it before they are written. */
function changesOf(
  { isUpdate, changedFiles, changedKeys, changeLines }: Installation,
  [updated, changed]: readonly [string, string],
): Record<'files' | 'settings', string[]> {
  const [files, keys] = [changedFiles, changedKeys].map((names) =>
    isUpdate ? names.join(', ') : '',
  );
  return {
    files: files ? [`${updated} ${files} in ${home}.`] : [],
    settings: keys ? [`${changed} settings: ${keys}.`, ...changeLines] : [],
  };
}

function printPlan(id: number, installation: Installation, options: SetUpOptions): void {
  const { files, settings } = changesOf(installation, ['Would update', 'Would change']);
  for (const line of [...files, ...settings]) printLine(line);
  const steps = [
    !installation.isUpdate && `be set up in ${home}`,
    options.restore && !installation.hasJoined && 'be restored from its backup.store',
    isActive() && (needsStop(installation, options) ? 'restart' : 'need no restart'),
    !isActive() && (options.start ? 'start' : 'stay stopped'),
  ];
  printLine(`Member ${id} would ${steps.filter(Boolean).join(', and ')}. Nothing was written.`);
}

function needsStop(installation: Installation, { restore }: SetUpOptions): boolean {
  const { isUpdate, changedKeys, hasJoined } = installation;
  const isCurrent = isUpdate && changedKeys.length === 0 && configuredFile() === zooCfg;
  return !isCurrent || (restore === true && !hasJoined);
}

async function install(
  id: number,
  installation: Installation,
  { user, server }: { user: User; server: LocalServer },
  options: SetUpOptions,
): Promise<void> {
  const changes = changesOf(installation, ['Updated', 'Changed']);
  const wasActive = isActive();
  const mustServe = wasActive && installation.hasJoined;
  await asUser(user, () => installation.removeFormerOwner().then(() => installation.writeFiles()));
  for (const line of changes.files) printLine(line);
  if (wasActive && !needsStop(installation, options)) {
    if (options.start) systemctl('enable');
    await asUser(user, () => installation.writeRecord());
    await server.recordSettings(installation.record, false);
    if (options.restore) printLine('Nothing is restored, because this member has data.');
    return printLine(`Member ${id} runs with these settings. It needs no restart.`);
  }
  if (mustServe) await server.untilPermitted(options.force === true);
  // Also a service that systemd is about to restart.
  systemctl('stop');
  await asUser(user, () => installation.writeSettings());
  configureFile(zooCfg);
  for (const line of changes.settings) printLine(line);
  if (options.restore && !mustServe)
    await asService(zooCfg, () => restore(id, installation, options));
  // With --no-start, a reboot before a restore by hand must not start the member.
  if (options.start) systemctl('enable');
  else if (!wasActive) {
    return printLine(
      `Member ${id} is set up in ${home}. To start it: systemctl enable --now meerkat`,
    );
  }
  systemctl('start');
  const wait = await server.untilStarted(mustServe);
  if (wait === null) await server.recordSettings(installation.record, true);
  if (mustServe) return printLine(`Member ${id} has restarted, and serves.`);
  printLine(`Member ${id} is set up in ${home}, and runs as the service meerkat.`);
  printLine(wait ?? 'It serves.');
}

/** The directory may be older than the backup, and lack a member or a key such as `backup.keep`. */
async function restore(
  id: number,
  installation: Installation,
  options: SetUpOptions,
): Promise<void> {
  const { restoreLatest, storedTexts } = await import('../restore/restore-latest.ts');
  if (!installation.hasJoined) {
    const [members, settings] = await storedTexts(zooCfg, id);
    if (members) await installation.takeRestoredMembers(parseQuorumConfig(members));
    if (settings)
      await installation.compareRestored(parseRevision(settings, settingsPath(id)), options);
  }
  await restoreLatest(zooCfg, options.wait * 1000);
}

/** Refuses a machine without systemd, with ZooKeeper, or without the member's address. */
async function checkMachine({ path, id, host }: MemberDirectory): Promise<void> {
  const refusal = (why: string): Error => new Error(`Cannot set up ${path}: ${why}`);
  findUnit();
  if (isActive('zookeeper')) {
    throw refusal(
      'the service zookeeper runs here, and would be stopped. See docs/guides/migrating.md',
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
  { dataDirectory, logDirectory }: Installation,
  user: User,
): Promise<void> {
  // A new disk belongs to root. A running server has its files, and deletes some at any time.
  if (!isActive() || !existsSync(home)) handOver(home, user);
  await prepareDirectory('dataDir', dataDirectory, user);
  await prepareDirectory('dataLogDir', logDirectory, user);
  const store = valuesOf(settings).get('backup.store') ?? '';
  if (store === '' || store.startsWith('s3:')) return;
  await prepareDirectory('backup.store', resolve(home, store), user, true);
}
