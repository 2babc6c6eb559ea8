import type { ServerConfig } from '@meerkat/server';
import { ConfigurationError, readConfigurationFile } from '@meerkat/server/offline';
import { AdminClient } from '../../admin/admin-client.ts';
import { type ChangeOptions, runChange } from '../../base/change.ts';
import { printNote } from '../../base/run-operation.ts';
import { LocalServer } from '../../folder/local-server.ts';
import { formatAddress } from '../../folder/manifest.ts';
import { valuesOf } from '../../folder/settings-file.ts';
import { readSettingsInForce } from '../../folder/settings-in-force.ts';
import { Target } from '../../lookup/target.ts';
import { readAsMember } from '../../machine/member-owner.ts';
import { adminAddressOf, hostOr } from '../../machine/own-address.ts';
import { findService, isActive, systemctl } from '../../machine/service.ts';
import type { Service } from '../../machine/unit-properties.ts';

/** The options of `meerkat restart`. */
export interface RestartOptions extends ChangeOptions {
  readonly clientConfiguration?: string | undefined;
  readonly force?: boolean;
  /** In seconds. */
  readonly wait: number;
}

/** Runs `meerkat restart`. */
export function runRestart(options: RestartOptions): Promise<void> {
  return runChange(options, async (change) => {
    const service = requireService();
    // A mistake in the file must show while the member still runs.
    const config = readAsMember(service.file, () => configurationOf(service));
    const { serverId: id } = config.replica;
    printNote(`Ensemble: that of the member on this machine, from ${service.file}.`);
    const hasAdminServer = config.admin.enabled !== false;
    const { connection, admin } = ownAddresses(config, options);
    const waitMs = options.wait * 1000;
    const server = new LocalServer(id, () => connection, waitMs, hasAdminServer, admin);
    const isRunning = isActive();
    // The unit conflicts with that of ZooKeeper, so its start would stop a member without a permit.
    if (!isRunning && isActive('zookeeper')) {
      throw new Error(
        `Cannot restart member ${id}: this machine runs the service zookeeper. To replace that with Meerkat, see docs/guides/migrating.md`,
      );
    }
    if (isRunning) {
      if (!hasAdminServer) {
        throw new Error(
          `Cannot restart member ${id} safely: without an admin server, it gets no permit. When all other members serve, run systemctl stop meerkat, and then this command again`,
        );
      }
      const [force, needsPermit] = [options.force === true, true];
      if (!change.isDryRun) change.print(`Waiting for the permit to restart member ${id}.`);
      await (change.isDryRun
        ? server.untilPermittable(force)
        : server.untilPermitted(force, needsPermit));
    }
    const verb = isRunning ? 'restart' : 'start';
    if (await change.step(`${verb} member ${id}`, () => systemctl(verb))) {
      await server.untilStarted(true);
      change.print(`Member ${id} has ${verb}ed, and serves.`);
    }
    return { id, action: verb };
  });
}

function requireService(): Service {
  const service = process.platform === 'linux' ? findService() : null;
  if (service === null || service.unitFile === '') {
    throw new Error(
      "Cannot restart a member: this machine has no service meerkat. Run the command on the member's machine; without systemd, run `meerkat member take-permit`, and then restart the server yourself",
    );
  }
  if (process.geteuid?.() === 0) return service;
  throw new Error('Cannot restart the member: that needs root. Run it with sudo');
}

function configurationOf(service: Service): ServerConfig {
  const dataDir = valuesOf(readSettingsInForce(service)).get('dataDir');
  const options = Object.fromEntries(service.options);
  try {
    return readConfigurationFile(service.file, {}, options, dataDir).config;
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    throw new Error(
      `Cannot restart the member: it would not start again. Correct its zoo.cfg first.\n${error.message}`,
    );
  }
}

/** Variables and default files may name another member, so the addresses are those of zoo.cfg. */
function ownAddresses(
  config: ServerConfig,
  { clientConfiguration }: RestartOptions,
): { connection: Target; admin: AdminClient } {
  const environment = { MEERKAT_AUTH: process.env.MEERKAT_AUTH };
  const context = { environment, memberFile: config.file ?? undefined };
  const { admin, listener } = config;
  const { tls, auth } = new Target({ clientConfiguration }, context);
  const client = (tls !== undefined && listener.secure) || listener;
  const server = formatAddress(hostOr(client.host, '127.0.0.1'), client.port ?? 2181);
  const schemes = admin.forceHttps ? ['https'] : tls ? ['https', 'http'] : ['http'];
  const urls = schemes.map((scheme) => `${scheme}://${adminAddressOf(admin)}`);
  return {
    connection: new Target({ clientConfiguration, server }, context),
    admin: new AdminClient({ urls, tls, auth }),
  };
}
