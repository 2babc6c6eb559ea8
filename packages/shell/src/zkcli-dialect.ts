import type { ConnectionState } from '@meerkat/client/browser';
import type { Dialect } from './base/dialect.ts';
import { shellCommands, usageText } from './commands/command-table.ts';

/** The commands and the output of zkCli, byte for byte. */
export const zkCliDialect: Dialect = {
  commands: shellCommands,
  quitsOnInterrupt: true,
  ignoresMissingSession: true,
  prompt(host, client, commandCount) {
    const state = client === undefined ? 'NOT_CONNECTED' : stateNames[client.state.status];
    return `[zk: ${host}(${state}) ${commandCount}] `;
  },
  output: (text) => text,
  unknownCommand: (name) => `${usageText()}\nCommand not found: Command not found ${name}`,
  error: ({ message }) => message,
  event({ type, path, zxid }) {
    const name = type.charAt(0).toUpperCase() + type.slice(1);
    return watchedEvent(`state:SyncConnected type:${name} path:${path} zxid: ${zxid}`);
  },
  state({ status }) {
    const name = eventStates[status];
    return name && watchedEvent(`state:${name} type:None path:null zxid: -1`);
  },
};

function watchedEvent(fields: string): string {
  return `\nWATCHER::\n\nWatchedEvent ${fields}`;
}

/** The corresponding states of Java's client (`ZooKeeper.States`). */
const stateNames: Readonly<Record<ConnectionState['status'], string>> = {
  connecting: 'CONNECTING',
  connected: 'CONNECTED',
  connectedReadOnly: 'CONNECTEDREADONLY',
  disconnected: 'CONNECTING',
  expired: 'CLOSED',
  closed: 'CLOSED',
  authFailed: 'AUTH_FAILED',
};

/** The events of Java's client for state changes (`Watcher.Event.KeeperState`). */
const eventStates: Readonly<Partial<Record<ConnectionState['status'], string>>> = {
  connected: 'SyncConnected',
  connectedReadOnly: 'ConnectedReadOnly',
  disconnected: 'Disconnected',
  expired: 'Expired',
  closed: 'Closed',
  authFailed: 'AuthFailed',
};
