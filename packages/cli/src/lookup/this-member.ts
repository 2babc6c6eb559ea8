/** Finds the member on this machine, or in this container. */
import { accessSync, constants } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { ServerConfig } from '@meerkat/server';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { dialPort } from '../base/dial-port.ts';
import { memberChangeLimits } from '../base/limits.ts';
import { printNote } from '../base/run-operation.ts';
import { findService } from '../machine/service.ts';
import type { AddressSource } from './address-sources.ts';
import { memberFolder } from './client-file.ts';

/** Returns the zoo.cfg of the service, or that of the image, if this user can read it. */
export function findMemberFile(): string | undefined {
  const service = findService();
  if (service?.unitFile) return ifReadable(service.file);
  const { ZOO_CONF_DIR: settings, ZOO_DATA_DIR: data } = process.env;
  if (!settings || !data) return undefined;
  return ifReadable(join(settings, 'zoo.cfg')) ?? ifReadable(join(data, 'generated', 'zoo.cfg'));
}

/** Returns the zoo.cfg of the member to which a `client.properties` belongs. */
export function memberBeside(clientFile: string | undefined): string | undefined {
  if (clientFile === undefined) return undefined;
  const folder = dirname(resolve(clientFile));
  const ofService = folder === memberFolder ? findMemberFile() : undefined;
  return ofService ?? ifReadable(join(folder, 'zoo.cfg'));
}

/**
 * Returns the argument of a command that works on the files of a member. The default is the member
 * on this machine, whichever ensemble the variables name.
 *
 * @param preferred replaces that default
 * @throws CliError
 */
export function memberFileOr(argument: string | undefined, preferred?: string): string {
  if (argument !== undefined) return argument;
  const file = preferred ?? findMemberFile();
  if (file === undefined) {
    const message = 'No zoo.cfg is given, and this user finds no member on this machine.';
    throw new CliError(
      `${message} Run the command there as root, or name the file.`,
      invalidInvocation,
    );
  }
  printNote(`Ensemble: that of the member on this machine, from ${file}.`);
  return file;
}

/** The same for a command that takes several files. */
export function filesOr(given: string[]): string[] {
  return given.length > 0 ? given : [memberFileOr(undefined)];
}

/**
 * Returns the member as a source of addresses; null if its zoo.cfg is unusable.
 *
 * @throws CliError if another server has the default port, which a user may mean just as well
 */
export async function sourceOfMember(file: string, hasTls: boolean): Promise<AddressSource | null> {
  const config = await readUsable(file);
  if (config === undefined) return null;
  const { listener, admin } = config;
  if (![listener.port, listener.secure?.port].includes(2181) && (await isListening(2181))) {
    throw new CliError(
      `Cannot tell which ensemble is meant: this machine has the member of ${file}, and another server on port 2181. Name one with --server.`,
      invalidInvocation,
    );
  }
  const { bracketed } = await import('@meerkat/engine');
  const { adminAddressOf, hostOr } = await import('../machine/own-address.ts');
  const { host, port } = (hasTls ? listener.secure : null) ?? listener;
  return {
    rank: 'found',
    name: `the member on this machine, ${file}`,
    server: port === null ? undefined : `${bracketed(hostOr(host, 'localhost'))}:${port}`,
    url: `${admin.forceHttps ? 'https' : 'http'}://${adminAddressOf(admin)}`,
  };
}

/** Returns the client ports of the member, as addresses of this machine. */
export async function addressesOfMember(file: string): Promise<string[]> {
  const { listener } = (await readUsable(file)) ?? {};
  return [listener?.port, listener?.secure?.port].flatMap((port) =>
    port ? `127.0.0.1:${port}` : [],
  );
}

/** Whether a program on this machine has the port. */
async function isListening(port: number): Promise<boolean> {
  return (await dialPort({ host: '127.0.0.1', port }, memberChangeLimits.localDialMs)) === null;
}

async function readUsable(file: string): Promise<ServerConfig | undefined> {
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
