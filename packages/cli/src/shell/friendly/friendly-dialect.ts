import { type ConnectionState, isFinal, type WatchEventType } from '@meerkat/client';
import {
  CliError,
  type Dialect,
  type ShellCommand,
  shellCommands,
  UsageError,
} from '@meerkat/shell';
import { printable } from '../../terminal/printable.ts';
import { badge } from './base/badge.ts';
import { printableText } from './base/data-text.ts';
import type { FriendlyCommand, Surroundings } from './base/friendly-command.ts';
import { plainError } from './base/plain-error.ts';
import { unknownCommandText } from './base/unknown-command.ts';
import { additionalCommands } from './command-table.ts';
import { formattedGetCommand } from './commands/get.ts';
import { helpCommand } from './commands/help.ts';

/** The dialect for people: more commands, plain words, colours, and no raw control characters. */
export function friendlyDialect(surroundings: Surroundings): Dialect {
  const { cluster, display } = surroundings;
  const { style } = display;
  const own = [formattedGetCommand, ...additionalCommands].map((one) => bind(one, surroundings));
  const commands = new Map(
    [...shellCommands.values(), ...own].map((one) => [one.name, requireSession(one)]),
  );
  commands.set('help', helpCommand(commands, additionalCommands));
  return {
    commands,
    quitsOnInterrupt: false,
    ignoresMissingSession: false,
    prompt(host, client) {
      const { name, color } = cluster.labelOf(host, client);
      const place =
        name === undefined
          ? badge(shorten(host), color, style)
          : `${badge(name, color, style)} ${printable(shorten(host))}`;
      const note = stateNotes[client?.state.status ?? 'closed'];
      return `${place}${note && style('yellow', ` (${note})`)}> `;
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

function bind(command: FriendlyCommand, { write, ...surroundings }: Surroundings): ShellCommand {
  const show = (lines: readonly string[]): void => write(lines.map((line) => `${line}\n`).join(''));
  return {
    ...command,
    run(parsed, context) {
      const extra = command.operands && parsed.args[command.operands.length + 1];
      if (extra !== undefined) throw new UsageError(`"${extra}" is one argument too many`);
      return command.run(parsed, { ...context, ...surroundings, show });
    },
  };
}

function requireSession(command: ShellCommand): ShellCommand {
  return {
    ...command,
    run(parsed, context) {
      if (isFinal(context.client.state)) throw new CliError(`The session has ended. ${reconnect}`);
      return command.run(parsed, context);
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
