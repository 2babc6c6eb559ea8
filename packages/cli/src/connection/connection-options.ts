import { Option } from 'commander';

/** The options of a command that connects to a client port. */
export interface ConnectionOptions {
  readonly clientConfiguration?: string;
}

/** Returns the option for TLS and SASL. */
export function clientConfigurationOption(): Option {
  return new Option(
    '--client-configuration <file>',
    'properties for TLS and SASL, as for the shell',
  );
}

/** Explains how to sign in, for the help of a command. */
export const signInHelp = "To sign in with a password, set MEERKAT_AUTH='digest user:password'.";
