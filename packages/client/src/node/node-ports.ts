import { randomInt } from 'node:crypto';
import dns from 'node:dns';
import { createConnection } from 'node:net';
import { uptime } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { ClientPorts, HostPort, Resolver, Stream, StreamHandler } from '../base/ports.ts';
import { bootClock } from './boot-clock.ts';
import { kerberos } from './kerberos.ts';
import { SocketStream } from './socket-stream.ts';

interface NodePorts extends ClientPorts {
  readonly resolver: Resolver;
}

/** The client's ports on Node: TCP, monotonic time, random numbers, Kerberos and DNS. */
export const nodePorts: NodePorts = {
  transport: { dial },
  clock: {
    nowMs: bootClock({
      monotonicMs: () => performance.now(),
      dateMs: () => Date.now(),
      uptimeMs,
    }),
    startTimer: (delayMs, callback) => setTimeout(callback, delayMs),
    cancelTimer: (handle) => clearTimeout(handle as NodeJS.Timeout),
    // A tick scheduled by a microtask runs after all microtasks. So calls made in response to the
    // replies of this turn leave in the same write.
    endOfTurn: (callback) => queueMicrotask(() => process.nextTick(callback)),
  },
  random: { below: (bound) => randomInt(bound) },
  kerberos,
  warn: (message) => process.emitWarning(message, 'ZooKeeperWarning'),
  resolver: {
    resolveHost: (name, callback) => {
      dns.lookup(name, { all: true }, (error, found) => {
        callback(error, error === null ? found.map(({ address }) => address) : []);
      });
    },
    resolveSrv: (name, callback) => {
      // Not a named import, since dns.setServers() replaces the functions of the module.
      dns.resolveSrv(name, (error, records) => callback(error, error === null ? records : []));
    },
  },
};

/** NaN under Deno without `--allow-sys`. A suspension then goes unnoticed until the next ping. */
function uptimeMs(): number {
  try {
    return 1000 * uptime();
  } catch {
    return Number.NaN;
  }
}

/** Dials a server over TCP. */
function dial(server: HostPort, handler: StreamHandler): Stream {
  const stream = new SocketStream(handler);
  const { address: host = server.host, port } = server;
  stream.attach(createConnection({ host, port, noDelay: true }), 'connect');
  return stream;
}
