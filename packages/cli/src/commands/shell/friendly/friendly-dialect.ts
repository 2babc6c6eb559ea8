import { type ConnectionState, isFinal, type WatchEventType } from '@meerkat/client';
import {
  CliError,
  type Dialect,
  hasUnpairedQuote,
  type ShellCommand,
  UsageError,
} from '@meerkat/shell';
import { commandLine } from '../../../base/command-line.ts';
import { printable } from '../../../base/terminal/printable.ts';
import { badge } from './base/badge.ts';
import { printableText } from './base/data-text.ts';
import {
  type FriendlyCommand,
  resolvePath,
  type Surroundings,
  type WorkingPath,
} from './base/friendly-command.ts';
import { plainError } from './base/plain-error.ts';
import { unknownCommandText } from './base/unknown-command.ts';
import { friendlyCommands, operandsOf } from './command-table.ts';
import { helpCommand } from './commands/help.ts';

/** The dialect for people: more commands, plain words, colours, and no raw control characters. */
export function friendlyDialect(
  surroundings: Surroundings,
  table: readonly FriendlyCommand[] = friendlyCommands,
): Dialect {
  const { cluster, display } = surroundings;
  const { style } = display;
  const workingPath: WorkingPath = { current: '/' };
  const commands = new Map(table.map((one) => [one.name, bind(one, surroundings, workingPath)]));
  commands.set('help', helpCommand(commands));
  return {
    commands,
    quitsOnInterrupt: false,
    ignoresMissingSession: false,
    get workingPath() {
      return workingPath.current;
    },
    check,
    prompt(host, client) {
      const { name, color } = cluster.labelOf(host, client);
      const place =
        name === undefined
          ? badge(shorten(host), color, style)
          : `${badge(name, color, style)} ${printable(shorten(host))}`;
      const note = stateNotes[client?.state.status ?? 'closed'];
      const path = workingPath.current === '/' ? '' : ` ${printable(workingPath.current)}`;
      return `${place}${path}${note && style('yellow', ` (${note})`)}> `;
    },
    output: printableText,
    unknownCommand: (name) => unknownCommandText(name, commands),
    error: (error, command) => style('red', printableText(plainError(error, command))),
    event: ({ type, path }) =>
      style('cyan', printable(`Watch on ${path}: ${eventTexts[type] ?? 'removed'}`)),
    state(state) {
      const text = stateText(state);
      return text && style('dim', printable(text));
    },
  };
}

function check([name, first]: readonly string[], line: string | undefined): void {
  if (line !== undefined && hasUnpairedQuote(line)) {
    throw new CliError(
      'A quote is not closed. Close it, or put the word in the other kind of quotes.',
    );
  }
  if (name === 'history' && first !== undefined) {
    throw new CliError(
      `history lists the typed commands. For the changes of a znode, run: ${commandLine(['history', first])}`,
    );
  }
}

/** Gives a command its context and whole paths. Refuses the arguments that zkCli would drop. */
function bind(
  command: FriendlyCommand,
  { write, ...surroundings }: Surroundings,
  workingPath: WorkingPath,
): ShellCommand {
  const show = (lines: readonly string[]): void => write(lines.map((line) => `${line}\n`).join(''));
  const operands = operandsOf(command);
  return {
    ...command,
    operands,
    // zkCli takes any second argument of a read for the old form of -w.
    adjust: (words, parsed, context) =>
      parsed.args.at(-1) === 'true' ? (command.adjust?.(words, parsed, context) ?? words) : words,
    run({ args, options }, context) {
      if (isFinal(context.client.state)) throw new CliError(`The session has ended. ${reconnect}`);
      const extra = args[operands.length + 1];
      if (extra !== undefined) {
        const hint = operands.includes('text') ? '. Put text with spaces in quotes' : '';
        throw new UsageError(`"${extra}" is one argument too many${hint}`);
      }
      const resolved = args.map((word, at) =>
        operands[at - 1] === 'path' ? resolvePath(workingPath.current, word) : word,
      );
      const friendlyContext = { ...context, ...surroundings, workingPath, show };
      return command.run({ args: resolved, options }, friendlyContext);
    },
  };
}

/** Keeps the first server and the chroot of a connect string. */
function shorten(connectString: string): string {
  return connectString.replace(/^([^,/]*),[^/]*/, '$1,…');
}

function stateText(state: ConnectionState): string | undefined {
  switch (state.status) {
    case 'connected':
    case 'connectedReadOnly':
      return `Connected to ${state.server}.`;
    case 'disconnected':
      return 'The connection is lost. Connecting again.';
    case 'expired':
      return `The session has expired, with its ephemeral znodes and watches. ${reconnect}`;
    case 'authFailed':
      return `Authentication has failed, which ends the session. ${reconnect}`;
    case 'connecting':
    case 'closed':
      return undefined;
  }
}

const reconnect = 'Open a new one with: connect';

const stateNotes: Readonly<Record<ConnectionState['status'], string>> = {
  connecting: 'connecting',
  connected: '',
  connectedReadOnly: 'read only',
  disconnected: 'connecting',
  expired: 'expired',
  closed: 'closed',
  authFailed: 'closed',
};

const eventTexts: Readonly<Partial<Record<WatchEventType, string>>> = {
  nodeCreated: 'created',
  nodeDeleted: 'deleted',
  nodeDataChanged: 'data changed',
  nodeChildrenChanged: 'children changed',
};
