import {
  ConfigurationError,
  propertiesOfImage,
  readConfigurationFile,
} from '@meerkat/server/offline';
import { invalidInvocation } from '@meerkat/shell';
import { readAsMember } from '../../machine/member-owner.ts';

/**
 * Prints a line `<key> <host> <port>` for each client port that a server with this zoo.cfg opens.
 * The health check of the image reads them.
 *
 * @param defaults the options `-D` of the server
 * @returns the exit code
 */
export function printClientPorts(
  file: string,
  defaults?: Readonly<Record<string, string>>,
): number {
  try {
    const all = { ...propertiesOfImage(process.env), ...defaults };
    const { listener } = readAsMember(file, () =>
      readConfigurationFile(file, process.env, all),
    ).config;
    const ports = { clientPort: listener, secureClientPort: listener.secure };
    for (const [key, address] of Object.entries(ports)) {
      if (address?.port)
        process.stdout.write(`${key} ${address.host ?? 'localhost'} ${address.port}\n`);
    }
    return 0;
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return invalidInvocation;
  }
}
