import { type Command, Option } from 'commander';

/** The options that name an ensemble and an identity. `Connection` adds the defaults. */
export interface ConnectionOptions {
  readonly server?: string | undefined;
  readonly url?: string | undefined;
  readonly clientConfiguration?: string | undefined;
}

/** Adds the options of every command that talks to an ensemble. */
export function withConnectionOptions(command: Command): Command {
  const options = [
    new Option('--server <host:port,...>', 'client addresses of members'),
    new Option('--url <url>', 'their admin servers, with commas; asked in turn'),
    clientConfigurationOption(),
  ];
  for (const option of options) command.addOption(option.helpGroup('Connection:'));
  return command.addHelpText('after', `\n${signInHelp}`);
}

/** Returns the option for the file. */
export function clientConfigurationOption(): Option {
  return new Option('--client-configuration <file>', 'addresses and identity: a client.properties');
}

/** A hook that removes what commander has filled in for the help: `Connection` has the order. */
export function dropUntypedAddresses(command: Command): void {
  for (const name of ['server', 'url']) {
    if (command.getOptionValueSource(name) !== 'cli') command.setOptionValue(name, undefined);
  }
}

/** Explains the defaults, for the help of a command. */
export const connectionHelp: string = `Without options, the ensemble is that of MEERKAT_SERVER, of a client.properties, or of the member on
this machine: see docs/reference/shell.md#name-an-ensemble-and-an-identity.`;

/** Explains the defaults and how to sign in, for the help of a command. */
export const signInHelp: string = `${connectionHelp}
To sign in with a password, set MEERKAT_AUTH='digest user:password'.`;
