import { resolve } from 'node:path';
import type { RunServerOptions } from '@meerkat/server';
import { Command, Option } from 'commander';
import { keyValue, wholeNumber } from '../../base/argument-parsers.ts';
import { guardOutput } from '../../base/output.ts';
import { startServer } from './start-server.ts';

const serverHelp = `
The arguments are those of zkServer: a configuration file (zoo.cfg), or the client port and
the data directory, optionally followed by tickTime and maxClientCnxns.

SIGTERM and SIGINT (Ctrl-C) stop the server. Exit status: 0 stopped by a signal, 1 unexpected
error, 2 invalid arguments or configuration, 3 unusable data directory, 4 the admin server did
not start, 14 the election port cannot be opened.

Examples:
  meerkat server zoo.cfg
  meerkat server 2181 ./data
`;

/** The hidden options for the scripts of the image. No server starts with them. */
interface ImageOptions {
  readonly printClientPorts?: true;
  readonly giveFoldersTo?: number;
}

/** `meerkat server`. */
export function serverCommand(): Command {
  return new Command('server')
    .description('Run a server')
    .usage('[options] <zoo.cfg> | <port> <dataDir> [tickTime] [maxClientCnxns]')
    .argument('[file-or-arguments...]')
    .option(
      '-D, --define <key=value>',
      'a key that zoo.cfg does not set; may be repeated',
      keyValue,
    )
    .addOption(
      new Option('--log-format <format>', 'default: pretty on a terminal, otherwise json').choices([
        'json',
        'pretty',
      ]),
    )
    .addOption(
      new Option(
        '--log-level <level>',
        'default: warn for a standalone server with the format pretty, otherwise info',
      ).choices(['silent', 'fatal', 'error', 'warn', 'info', 'debug']),
    )
    .addOption(new Option('--print-client-ports').hideHelp())
    .addOption(new Option('--give-folders-to <uid>').argParser(wholeNumber(1, 2 ** 31)).hideHelp())
    .addHelpText('after', serverHelp)
    .on('beforeHelp', guardOutput)
    .action(async (args: string[], options: RunServerOptions & ImageOptions) => {
      if (options.giveFoldersTo !== undefined) {
        const { handOver } = await import('../../machine/hand-over.ts');
        const { isInside } = await import('../../machine/service.ts');
        // An empty variable would name the working directory, which has the programs of root.
        const folders = args.filter((path) => !isInside(process.execPath, resolve(path)));
        // A volume may be read-only. The start says so if that matters.
        process.exitCode =
          handOver(folders, { uid: options.giveFoldersTo, gid: -1 }) === null ? 0 : 1;
        return;
      }
      if (options.printClientPorts) {
        const { printClientPorts } = await import('./print-client-ports.ts');
        process.exitCode = printClientPorts(args[0] ?? '', options.define);
        return;
      }
      await startServer(args, options);
    });
}
