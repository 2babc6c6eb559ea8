import { errorText } from '@meerkat/protocol';
import { CliError } from '../base/cli-error.ts';
import {
  type ShellClient,
  type ShellCommand,
  type ShellPlatform,
  usageOf,
} from '../base/command.ts';
import type { ParsedCommandLine } from '../base/command-line.ts';
import { decodeText } from '../base/encodings.ts';
import { formatStat } from '../base/java-text.ts';
import { parseProperties } from '../base/properties.ts';

export const configCommand: ShellCommand = {
  name: 'config',
  syntax: '[-c] [-w] [-s]',
  options: {
    options: [
      { name: 's', description: 'stats' },
      { name: 'w', description: 'watch' },
      { name: 'c', description: 'client connection string' },
    ],
  },
  argsMin: 0,
  async run({ options }, { client, watcher, out, write }) {
    const { data, stat } = await client.getConfig(options.has('w') ? { watch: watcher } : {});
    const text = data === null ? 'null' : decodeText(data);
    out(options.has('c') ? clientConnectString(text) : text);
    if (options.has('s')) write(formatStat(stat));
  },
};

export const reconfigCommand: ShellCommand = {
  name: 'reconfig',
  syntax:
    '[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | ' +
    '[-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]',
  options: {
    options: [
      { name: 's', description: 'stats' },
      { name: 'v', takesValue: true, description: 'required current config version' },
      { name: 'file', takesValue: true, description: 'path of config file to parse' },
      { name: 'members', takesValue: true, description: 'non-incremental reconfig' },
      { name: 'add', takesValue: true, description: 'new servers' },
      { name: 'remove', takesValue: true, description: 'server IDs to remove' },
    ],
  },
  argsMin: 0,
  async run(parsed, { client, platform, out, write, signal }) {
    const { options } = parsed;
    const joining = options.get('add')?.toLowerCase();
    const leaving = options.get('remove')?.toLowerCase();
    const newMembers = membersOf(parsed, platform);
    try {
      const { data, stat } = await client.reconfig({
        ...(joining === undefined ? {} : { joining }),
        ...(leaving === undefined ? {} : { leaving }),
        ...(newMembers === undefined ? {} : { newMembers }),
        fromConfig: versionOf(parsed),
      });
      out(`Committed new configuration:\n${decodeText(data)}`);
      if (options.has('s')) write(formatStat(stat));
    } finally {
      await awaitReconnection(client, signal);
    }
  },
};

/**
 * Waits until a member serves the session after a reconfiguration, or the session is over. A member
 * whose role changes closes its connections, sometimes before its answer. A session cannot be
 * closed without one, so it would expire, and the doctor would report that.
 */
export function awaitReconnection(client: ShellClient, signal?: AbortSignal): Promise<void> {
  const options = { timeoutMs: client.sessionTimeoutMs, ...(signal && { signal }) };
  // The client may not have noticed the loss yet, and only a request shows it.
  return client
    .sync('/', options)
    .catch(() => client.connected(options))
    .catch(() => {});
}

/** The new list of members from the command line or a file; undefined for an incremental change. */
function membersOf({ options }: ParsedCommandLine, platform: ShellPlatform): string | undefined {
  const file = options.get('file');
  const isWhole = file !== undefined || options.has('members');
  const isBySteps = options.has('add') || options.has('remove');
  if (!isWhole && !isBySteps) throw new CliError(usageOf(reconfigCommand));
  versionOf({ args: [], options });
  if (isWhole && isBySteps) {
    throw new CliError(
      "Can't use -file or -members together with -add or -remove (mixing incremental" +
        ' and non-incremental modes is not allowed)',
    );
  }
  if (file === undefined) return options.get('members')?.toLowerCase();
  if (options.has('members')) {
    throw new CliError("Can't use -file and -members together (conflicting non-incremental modes)");
  }
  return membersInFile(file, platform);
}

function membersInFile(file: string, platform: ShellPlatform): string {
  try {
    const entries = [...parseProperties(platform.readFile(file))];
    // To pass over a misspelt line would remove its member from the ensemble.
    const other = entries.find(([key]) => !/^(server\.|group\.|weight\.|version$)/.test(key));
    if (other !== undefined) throw new Error(`Unrecognised parameter: ${other[0]}`);
    return entries
      .filter(([key]) => key !== 'version')
      .map(([key, value]) => `${key}=${value}`)
      .join(',');
  } catch (error) {
    const reason = errorText(error);
    throw new CliError(`Error processing ${file}${reason}`);
  }
}

/** The expected version of the current configuration, in hexadecimal; -1 for any. */
function versionOf({ options }: ParsedCommandLine): bigint {
  const text = options.get('v');
  if (text === undefined) return -1n;
  if (!/^[+-]?[0-9a-f]{1,15}$/i.test(text)) {
    throw new CliError('-v must be followed by a long (configuration version)');
  }
  const digits = BigInt(`0x${text.replace(/^[+-]/, '')}`);
  return text.startsWith('-') ? -digits : digits;
}

/**
 * Formats the version and the client addresses of a configuration
 * (`ConfigUtils.getClientConfigStr`).
 */
function clientConnectString(text: string): string {
  const entries = [...parseProperties(text)];
  const version = entries.find(([key]) => key === 'version')?.[1] ?? '';
  const addresses = entries
    .filter(([key]) => key.startsWith('server.'))
    .map(([, value]) => value.split(';')[1]?.trim() ?? '')
    .filter((address) => address !== '')
    .map((address) => (address.includes(':') ? address : `0.0.0.0:${address}`));
  return `${version} ${addresses.join(',')}`;
}
