/** Finds the member on this machine. */
import { accessSync, constants } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { memberChangeLimits } from '../base/limits.ts';
import { findService } from '../service/service.ts';
import type { Addresses } from './address-sources.ts';
import { memberFolder } from './client-file.ts';
import { dialPort } from './dial-port.ts';

/**
 * Returns the zoo.cfg of the member on this machine, if the ensemble of a `Connection` is that of
 * the member, and this user can read the file.
 */
export function findMemberFile(connection: {
  readonly namedBy: 'file' | 'other' | 'nothing';
  readonly file: string | undefined;
}): string | undefined {
  if (connection.namedBy !== 'file')
    return connection.namedBy === 'nothing' ? serviceFile() : undefined;
  const folder = dirname(resolve(connection.file ?? ''));
  return (folder === memberFolder && serviceFile()) || ifReadable(join(folder, 'zoo.cfg'));
}

/** Returns the zoo.cfg of the service, if that is installed and this user can read the file. */
export function serviceFile(): string | undefined {
  const service = findService();
  return service?.unitFile ? ifReadable(service.file) : undefined;
}

/**
 * Returns the ports of the service. There are none without a usable zoo.cfg, or if another server
 * has a default port: commands without addresses have always gone there.
 */
export async function addressesOfService(hasTls: boolean): Promise<Addresses> {
  const file = serviceFile();
  if (file === undefined) return {};
  // Imported here, because the reader of a zoo.cfg would slow down the start of every command.
  const { readConfigurationInForce } = await import('../service/configuration-in-force.ts');
  const { ConfigurationError } = await import('@meerkat/server/offline');
  const { bracketed, isWildcardHost } = await import('@meerkat/engine');
  const address = (host: string | null, fallback: string, port: number): string =>
    `${host === null || isWildcardHost(host) ? fallback : bracketed(host)}:${port}`;
  try {
    const { listener, admin } = readConfigurationInForce(file).config;
    const { host, port } = (hasTls ? listener.secure : null) ?? listener;
    const ownPorts = [listener.port, admin.port ?? 8080];
    for (const other of defaultPorts.filter((each) => !ownPorts.includes(each))) {
      const failure = await dialPort(
        { host: '127.0.0.1', port: other },
        memberChangeLimits.localDialMs,
      );
      if (failure === null) return {};
    }
    const scheme = admin.forceHttps ? 'https' : 'http';
    return {
      server: port === null ? undefined : address(host, 'localhost', port),
      url: `${scheme}://${address(admin.host, '127.0.0.1', admin.port ?? 8080)}`,
    };
  } catch (error) {
    if (error instanceof ConfigurationError) return {};
    throw error;
  }
}

/** Those of a client and of the admin server. */
const defaultPorts = [2181, 8080];

function ifReadable(file: string): string | undefined {
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch {
    return undefined;
  }
}
