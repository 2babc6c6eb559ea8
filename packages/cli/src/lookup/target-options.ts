import type { Command } from 'commander';
import { nameEnsemble } from '../base/command-line.ts';

/** The options that name an ensemble and an identity. `findTarget` adds the defaults. */
export interface TargetOptions {
  readonly server?: string | undefined;
  readonly url?: string | undefined;
  readonly clientConfiguration?: string | undefined;
  readonly folder?: string | undefined;
}

/** The ensemble folder that `init` and `adopt` create without `--folder`. */
export const defaultFolder = 'cluster';

/** Adds the options of every command that talks to an ensemble. */
export function withTargetOptions(command: Command): Command {
  return command
    .optionsGroup('Connection:')
    .option('--server <host:port,...>', 'client addresses of members')
    .option('--url <url>', 'their admin servers, with commas; asked in turn')
    .option('--client-configuration <file>', 'addresses and identity: a client.properties')
    .option('-f, --folder <folder>', 'the ensemble folder; needed to change that folder')
    .optionsGroup('Options:')
    .addHelpText('after', `\n${signInHelp}`)
    .hook('preAction', (_, running) => nameEnsemble({ options: running.opts<TargetOptions>() }));
}

/** Explains the defaults, for the help of a command. */
export const targetHelp: string = `Without options, the ensemble is that of MEERKAT_SERVER, of a client.properties, or of the member
on this machine: see docs/reference/commands.md#name-an-ensemble-and-an-identity.`;

/** Explains the defaults and how to sign in, for the help of a command. */
export const signInHelp: string = `${targetHelp}
To sign in with a password, set MEERKAT_AUTH='digest user:password'.`;
