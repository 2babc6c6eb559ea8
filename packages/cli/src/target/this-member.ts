/** Finds the member on this machine. */
import { accessSync, constants } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { ServerConfig } from '@meerkat/server';
import { dialPort } from '../base/dial-port.ts';
import { memberChangeLimits } from '../base/limits.ts';
import { findService } from '../machine/service.ts';
import type { Addresses } from './address-sources.ts';
import { memberFolder } from './client-file.ts';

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
  const config = await serviceConfig();
  if (config === undefined) return {};
  const { listener, admin } = config;
  const adminPort = admin.port ?? defaultPorts.admin;
  for (const port of Object.values(defaultPorts))
    if (await isOfAnother(port, [listener.port, adminPort])) return {};
  const { bracketed, isWildcardHost } = await import('@meerkat/engine');
  const address = (host: string | null, fallback: string, port: number): string =>
    `${host === null || isWildcardHost(host) ? fallback : bracketed(host)}:${port}`;
  const { host, port } = (hasTls ? listener.secure : null) ?? listener;
  const scheme = admin.forceHttps ? 'https' : 'http';
  return {
    server: port === null ? undefined : address(host, 'localhost', port),
    url: `${scheme}://${address(admin.host, '127.0.0.1', adminPort)}`,
  };
}

/** Whether a command without addresses is the client of another server than the service. */
export async function isServiceDisplaced(): Promise<boolean> {
  const listener = (await serviceConfig())?.listener;
  if (listener === undefined) return false;
  return isOfAnother(defaultPorts.client, [listener.port, listener.secure?.port ?? null]);
}

const defaultPorts = { client: 2181, admin: 8080 };

async function isOfAnother(port: number, ownPorts: readonly (number | null)[]): Promise<boolean> {
  if (ownPorts.includes(port)) return false;
  return (await dialPort({ host: '127.0.0.1', port }, memberChangeLimits.localDialMs)) === null;
}

async function serviceConfig(): Promise<ServerConfig | undefined> {
  const file = serviceFile();
  if (file === undefined) return undefined;
  // Imported here, because the reader of a zoo.cfg would slow down the start of every command.
  const { readConfigurationInForce } = await import('../machine/configuration-in-force.ts');
  const { ConfigurationError } = await import('@meerkat/server/offline');
  try {
    return readConfigurationInForce(file).config;
  } catch (error) {
    if (error instanceof ConfigurationError) return undefined;
    throw error;
  }
}

function ifReadable(file: string): string | undefined {
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch {
    return undefined;
  }
}
