import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Cluster } from '@meerkat/api';
import { beginPhase, observePhases } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';
import type { LoadedConfiguration } from '@meerkat/server/offline';
import { completeCommands } from '../../base/command-line.ts';
import { parseHosts } from '../../base/dial.ts';
import { printJson, printLine } from '../../base/run-operation.ts';
import { lateProgress } from '../../base/terminal/progress.ts';
import { findTarget } from '../../lookup/find-target.ts';
import { Target } from '../../lookup/target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';
import { asService } from '../../machine/as-service.ts';
import { readConfigurationInForce } from '../../machine/configuration-in-force.ts';
import { ownerOfMember } from '../../machine/member-owner.ts';
import { asUser, asUserSync } from '../../machine/service-user.ts';
import { probeDataFiles } from '../../past/files/data-files.ts';
import { findOwnSource } from '../../past/own-files.ts';
import { checkAgreement } from './checks/agreement.ts';
import { checkBackup } from './checks/backup.ts';
import { checkClocks } from './checks/clocks.ts';
import { checkAcceptsLoss, checkConfiguration } from './checks/configuration.ts';
import { checkDataFiles } from './checks/data-files.ts';
import { checkLogDisk, checkRoom } from './checks/disks.ts';
import { checkEnsemble } from './checks/ensemble.ts';
import { type Check, critical, type Finding, skipped, warning } from './checks/finding.ts';
import { checkHealth, followingHealth } from './checks/health.ts';
import { checkNumbers } from './checks/numbers.ts';
import { checkSecurity } from './checks/security.ts';
import { checkService } from './checks/service.ts';
import { checkSessions } from './checks/sessions.ts';
import { checkSetUp } from './checks/set-up.ts';
import { checkSizes } from './checks/sizes.ts';
import { probeBackup } from './probes/backup.ts';
import { probeLogged, probeRoom, probeSyncs } from './probes/disks.ts';
import { type Admins, adminsOf, probeExpiries } from './probes/expiries.ts';
import { probeHealth } from './probes/health.ts';
import { type Survey, surveyEnsemble } from './probes/survey.ts';

/** The options of `meerkat doctor`. */
export interface DoctorOptions extends TargetOptions {
  readonly json?: true;
}

/** Runs all checks, prints their findings, and returns the exit status. */
export async function runDoctor(
  target: string | undefined,
  options: DoctorOptions,
): Promise<number> {
  observePhases(lateProgress(true));
  beginPhase({ name: 'Asking the members' });
  let status = 0;
  for (const [check, run] of Object.entries(await prepareChecks(target, options))) {
    beginPhase({ name: `Checking: ${check}` });
    for (const { level, measured, remedy: advice } of await findingsOf(run)) {
      const remedy = advice && completeCommands(advice);
      status = Math.max(status, exitStatuses[level]);
      const line = `${level.padEnd(10)}${check.padEnd(15)}${measured}`;
      if (options.json) printJson({ check, level, measured, remedy });
      else printLine(remedy === null ? line : `${line}. ${remedy}`);
    }
  }
  return status;
}

const exitStatuses = { ok: 0, skipped: 0, warning: 1, critical: 2 };

async function prepareChecks(
  argument: string | undefined,
  options: DoctorOptions,
): Promise<Record<string, Check>> {
  const given = options.server === undefined ? undefined : parseHosts(options.server);
  let local: LoadedConfiguration | null;
  let survey: Survey;
  let connection: Target;
  let admins: Admins;
  try {
    // With an argument, a variable or a default file may name another ensemble.
    const found = argument === undefined ? await findTarget(options) : undefined;
    const target = argument ?? (found?.memberFile && (await findOwnSource(options)));
    const isFile = target !== undefined && (existsSync(target) || /[/\\]|\.cfg$/.test(target));
    local = isFile ? readConfigurationInForce(target) : null;
    connection = found ?? new Target(options, { memberFile: isFile ? target : undefined });
    const isNamed = (found !== undefined || options.url !== undefined) && connection.hasAdminUrls;
    survey = await surveyEnsemble(
      local?.config ?? parseHosts(target ?? connection.server ?? 'localhost'),
      await connection.dial(),
      given,
    );
    const hasMembers = Boolean(local?.config.replica.ensemble);
    admins = adminsOf(connection, survey.own.address, isNamed, hasMembers);
  } catch (error) {
    return { configuration: () => [critical(reasonOf(error), 'Correct that first.')] };
  }
  const health = await probeHealth(survey, local?.config ?? null, admins);
  const owner = local?.config.file ? ownerOfMember(local.config.file) : null;
  const checks = asUserSync(owner, () => allChecks(local, survey, health, admins, connection.file));
  for (const [name, check] of Object.entries(checks))
    if (checksOfFiles.includes(name)) checks[name] = () => asUser(owner, check);
  return followingHealth(health, checks);
}

/** The checks that use the files of the member. That of the backup then gives up root for good. */
const checksOfFiles = ['log disk', 'room', 'data files', 'configuration'];

function allChecks(
  local: LoadedConfiguration | null,
  survey: Survey,
  health: Cluster | string,
  admins: Admins,
  clientFile: string | undefined,
): Record<string, Check> {
  const { members, own } = survey;
  const config = local?.config ?? null;
  const replica = config?.replica ?? null;
  const configPath = resolve(config?.file ?? '');
  const files =
    replica &&
    probeDataFiles({ ...replica, configPath }, own.failure !== 'ECONNREFUSED', own.dataBytes);
  const isLogging = own.state !== 'observer' || replica?.ensemble?.observerLogs !== false;
  const { zxid } = own;
  const served =
    replica && isLogging && zxid !== null
      ? { zxid, isLogged: (fromZxid: Zxid) => probeLogged(replica, fromZxid, zxid) }
      : null;
  const tree = files?.tree ?? null;
  const remote = [
    skipped('needs the files of a member', 'Run the doctor on its machine, with its zoo.cfg.'),
  ];
  return {
    health: () => checkHealth(health),
    'log disk': () => (replica ? checkLogDisk(probeSyncs(replica.dataLogDir)) : remote),
    room: () => (replica ? checkRoom(probeRoom(replica, Date.now()), replica) : remote),
    'data files': () => (files ? checkDataFiles(files, served) : remote),
    ensemble: () => checkEnsemble(survey, typeof health !== 'string'),
    configuration: () => [
      ...checkConfiguration(survey, local?.notices ?? null),
      ...checkAcceptsLoss(survey, config?.acceptsLoss === true),
      ...(config ? [...checkSetUp(config), ...checkService(config)] : []),
    ],
    agreement: () => checkAgreement(members),
    clocks: () => checkClocks(members),
    numbers: () => checkNumbers(survey, tree, Date.now()),
    sizes: () => (replica ? checkSizes(tree, replica.limits.frameBytesMax) : remote),
    sessions: async () =>
      checkSessions(await probeExpiries(members, admins), Date.now(), {
        url: own.adminUrl,
        'client-configuration': clientFile,
      }),
    backup: async () =>
      config
        ? checkBackup(
            await asService(config.file, () => probeBackup(config)),
            Date.now(),
            configPath,
          )
        : remote,
    security: () => (config ? checkSecurity(config, tree?.rootAcl ?? null) : remote),
  };
}

/** A check that fails must not hide the findings of the others. */
async function findingsOf(run: Check): Promise<Finding[]> {
  try {
    return await run();
  } catch (error) {
    return [
      warning(reasonOf(error), "Run the doctor as the server's user, in its working directory."),
    ];
  }
}

function reasonOf(error: unknown): string {
  return (error as Error).message.replace(/\.$/, '');
}
