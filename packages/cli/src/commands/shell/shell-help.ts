import { signInHelp } from '../../lookup/target-options.ts';
import { commandList } from './friendly/commands/help.ts';

/** An option of `meerkat shell`. */
export interface StartOption {
  readonly flags: readonly string[];
  /** The placeholder of its value. */
  readonly value?: string;
  readonly description: string;
}

/** The options of `meerkat shell`, for its help and for completion scripts. */
export const startOptionTable: readonly StartOption[] = [
  {
    flags: ['-server'],
    value: '<host:port,...[/path]>',
    description: 'servers and optional chroot (default: see below)',
  },
  {
    flags: ['-timeout'],
    value: '<ms>',
    description: 'session timeout to request (default: 30000)',
  },
  { flags: ['-r'], description: 'accept a read-only connection' },
  {
    flags: ['-client-configuration'],
    value: '<file>',
    description: 'addresses and identity: a client.properties',
  },
  { flags: ['--folder'], value: '<folder>', description: 'the ensemble folder, from meerkat init' },
  {
    flags: ['-waitforconnection'],
    description: 'wait for the connection, and fail if there is none',
  },
  { flags: ['--zkcli'], description: 'behave like zkCli, also at a terminal' },
  { flags: ['--bare'], description: 'for scripts: print only the value, names or path' },
  { flags: ['--json'], description: 'for scripts: print one line of JSON for each command' },
  {
    flags: ['--url', '--admin'],
    value: '<url>',
    description: 'admin server (default: port 8080 of the server)',
  },
  {
    flags: ['--name'],
    value: '<name>',
    description: 'name in the prompt (default: admin.clusterName)',
  },
  {
    flags: ['--color'],
    value: '<#rrggbb>',
    description: 'its colour (default: admin.clusterColor)',
  },
  { flags: ['-h', '--help'], description: 'print this help' },
];

/** The text of `meerkat shell --help`. */
export function shellHelp(): string {
  const options = startOptionTable.map(({ flags, value = '', description }) => {
    return `  ${flags.join(', ')} ${value}`.padEnd(35) + description;
  });
  return `Usage: meerkat shell [options] [command [argument...]]

Runs a single command, the lines of standard input, or an interactive shell. Without a terminal,
the commands of zkCli print exactly what they print there.

Options:
${options.join('\n')}
  -D<key>=<value>                  a single property; also read from CLIENT_JVMFLAGS

Options stand before the command, with one or two hyphens. The exit status is that of the last
command: 0, 1, or 127 for an unknown command; 2 for invalid options.

${signInHelp}

Examples:
  meerkat shell                                    interactive shell
  meerkat shell tree /app                          single command
  meerkat shell --bare get /app/config             only the value
  echo 'create /a 1' | meerkat shell               script

${commandList()}
`;
}
