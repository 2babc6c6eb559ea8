import { hostAsJavaPrintsIt } from '@meerkat/engine';
import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import {
  atLeast,
  decodedInteger,
  integer,
  lenientBoolean,
  oneOf,
  orDefault,
  path,
  type Reader,
  text,
} from '../values/readers.ts';

/** Reads the host on which the server listens. */
export const listeningHost: Reader<string> = {
  type: text.type,
  read(value, warn) {
    if (value !== '') return hostOf(value);
    warn('is empty, which means 127.0.0.1; remove the key to listen on all addresses');
    return '127.0.0.1';
  },
};

/** Reads the port on which the server listens. */
export const port: Reader<number> = integer({ min: 0, max: 65_535, unit: 'port' });

/** Directories, ports and the length of a tick. */
export const basicKeys: readonly ConfigurationKey[] = [
  supported('dataDir', path, null, 'directory for snapshots; required', 'dataDir'),
  supported(
    'dataLogDir',
    path,
    null,
    'directory for transaction logs; the default is `dataDir`',
    'dataLogDir',
  ),
  supported(
    'pathsRelativeTo',
    oneOf({ cwd: 'cwd', file: 'file' }),
    'cwd',
    'whether relative paths in this file begin at the working directory or at its own; only in Meerkat',
    // See `withResolvedPaths`, which runs before all keys.
    () => {},
  ),
  supported(
    'clientPort',
    port,
    null,
    'port for clients; required unless there is a `secureClientPort`',
    'clientPort',
  ),
  supported(
    'clientPortAddress',
    listeningHost,
    null,
    'address for clients; the default is all addresses',
    'clientPortAddress',
  ),
  supported(
    'clientPortListenBacklog',
    integer({ unit: 'connections' }),
    '-1',
    'maximum number of connections that wait to be accepted; below 1, it is 4096 (50 in Java)',
    (draft, value) => {
      draft.server.listener.backlog = value > 0 ? value : -1;
    },
  ),
  supported(
    'tickTime',
    integer({ min: 1, unit: 'ms' }),
    '3000',
    'basic unit of time',
    'server.replica.tickTimeMs',
  ),
  supported(
    'minSessionTimeout',
    integer({ unit: 'ms' }),
    '-1',
    'shortest session timeout; -1 means 2 ticks',
    (draft, value, warn) => {
      if (value < -1) warn(`is ${value}, expected at least -1; 0 is used`);
      draft.minSessionTimeoutMs = value < -1 ? 0 : value;
    },
  ),
  supported(
    'maxSessionTimeout',
    integer({ min: -1, unit: 'ms' }),
    '-1',
    'longest session timeout; -1 means 20 ticks',
    'maxSessionTimeoutMs',
  ),
  supported(
    'maxClientCnxns',
    atLeast(0, integer({ unit: 'connections' })),
    '60',
    'maximum connections from one address; 0 means no limit, the default without a `zoo.cfg`',
    'server.listener.maxClientCnxns',
  ),
  supported(
    'maxCnxns',
    orDefault(decodedInteger({ min: 0, unit: 'connections' })),
    '0',
    'maximum number of connections; 0 means that only the limit for open files applies',
    'server.listener.maxCnxns',
  ),
  supported(
    'nio.sessionlessCnxnTimeout',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '10000',
    'time limit for the handshake of a client',
    'server.listener.handshakeTimeoutMs',
  ),
  supported(
    'clientTcpKeepAlive',
    lenientBoolean,
    'false',
    'enables TCP keep-alive for connections to clients',
    'server.listener.tcpKeepAlive',
  ),
  supported(
    '4lw.commands.whitelist',
    text,
    'srvr',
    'comma-separated list of four-letter words that the server answers; `*` means all. `srvr` is always included',
    (draft, list, warn) => {
      draft.server.words.whitelist = list;
      const entries = list.split(',').map((entry) => entry.trim());
      const useless = entries.filter((entry) => !/^(|\*|[a-z]{4}|telnet close)$/.test(entry));
      if (useless.length === 0) return;
      warn(
        `has entries that enable no word: ${useless.join(', ')}; write words in lower case with commas between them, without quotes or a comment`,
      );
    },
  ),
];

/** Removes the optional brackets of an IPv6 address (`InetAddress.getByName`). */
function hostOf(text: string): string {
  return hostAsJavaPrintsIt(/^\[(.*:.*)\]$/.exec(text)?.[1] ?? text);
}
