// Checks the rules of programs/crowd.c against the libraries that it imitates. Each loses its
// server, behind ports that then refuse connections, or accept them and stay silent.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { javaArguments } from '../../tests/support/java-programs.ts';
import { until } from '../../tests/support/until.ts';
import { buildLibraries } from '../failures/runner.mjs';
import { externalLibrary } from '../shared/libraries.mjs';
import { compile } from '../shared/programs.mjs';
import { withDirectory, withEmptyServer } from '../shared/servers.mjs';
import { fixed, median, printTable } from '../shared/table.mjs';
import { Load } from './load.mjs';
import { quietClient } from './stage.mjs';

/** @import { AddressInfo, Socket } from 'node:net' */
/** @import { Command } from '../../tests/support/running-program.ts' */
/** @import { BenchSettings } from '../run.mjs' */

/** @typedef {'refuse' | 'silent'} Fault */
/** @typedef {{ endMs: number, attempts: number }} Behaviour of the median session */

/** In the order of crowd.c. */
const libraries = /** @type {const} */ (['Java', 'kazoo', 'Curator']);
const memberCount = 3;
const timeoutMs = 10_000;
const faultMs = 2.5 * timeoutMs;
const sessionsPerLibrary = 18;
/** The libraries pause at random, and look at the time only between their attempts. */
const toleratedShare = 0.25;

/** @param {BenchSettings} settings */
export async function crowdRules({ data }) {
  /** @type {Command} */
  const Java = ['java', quietClient, ...(await javaArguments('JavaSessions'))];
  /** @type {Record<string, Command>} */
  const commands = { Java, ...(await buildLibraries()) };
  /** @type {string[][]} */
  const lines = [];
  await withDirectory(data, (directory) =>
    withEmptyServer(directory, { target: 'meerkat' }, async ({ port }) => {
      const program = compile('crowd', directory, ['-lcrypto', '-lm']);
      for (const fault of /** @type {const} */ (['refuse', 'silent'])) {
        const [imitated, real] = await Promise.all([
          watchCrowd(program, port, fault),
          Promise.all(
            libraries.map((name) =>
              watchLibrary(/** @type {Command} */ (commands[name]), port, fault),
            ),
          ),
        ]);
        for (const [index, name] of libraries.entries()) {
          const pair = /** @type {[Behaviour, Behaviour]} */ ([real[index], imitated[index]]);
          if (!agree(...pair)) process.exitCode = 1;
          lines.push([fault, name, ...pair.map(describe), agree(...pair) ? 'yes' : 'NO']);
        }
      }
    }),
  );
  const head = ['Ports', 'Library', 'It', 'crowd.c', 'They agree'];
  printTable(`Sessions of ${timeoutMs} ms without a server for ${faultMs} ms`, head, lines);
}

/**
 * @param {Behaviour} real
 * @param {Behaviour} imitated
 */
function agree(real, imitated) {
  return /** @type {const} */ (['endMs', 'attempts']).every(
    (key) =>
      real[key] === imitated[key] || Math.abs(imitated[key] / real[key] - 1) <= toleratedShare,
  );
}

/** @param {Behaviour} behaviour */
function describe({ endMs, attempts }) {
  const end = Number.isFinite(endMs) ? `gives up after ${fixed(endMs / 1000, 1)} s` : 'waits';
  return attempts > 0 ? `${end}; ${fixed(attempts, 1)} attempts` : end;
}

/**
 * @param {Command} command
 * @param {number} serverPort
 * @param {Fault} fault
 * @returns {Promise<Behaviour>}
 */
async function watchLibrary(command, serverPort, fault) {
  const gate = await openGate(serverPort);
  const library = externalLibrary(command, gate.ports.map((port) => `127.0.0.1:${port}`).join());
  const sessions = Array.from({ length: sessionsPerLibrary }, () => {
    const session = { isOpen: false, endMs: Number.POSITIVE_INFINITY };
    library(timeoutMs, (event) => {
      session.isOpen ||= event === 'connected';
      if (event === 'expired' || event === 'gave-up')
        session.endMs = Math.min(session.endMs, gate.elapsedMs());
    });
    return session;
  });
  await until('the sessions are open', () => sessions.every(({ isOpen }) => isOpen));
  gate.fail(fault);
  await delay(faultMs);
  library.close();
  gate.close();
  const endMs = median(sessions.map((session) => session.endMs));
  return { endMs, attempts: gate.attempts.length / sessionsPerLibrary };
}

/**
 * Returns the behaviour of each third.
 * @param {string} program
 * @param {number} serverPort
 * @param {Fault} fault
 * @returns {Promise<Behaviour[]>}
 */
async function watchCrowd(program, serverPort, fault) {
  const gate = await openGate(serverPort);
  const count = libraries.length * sessionsPerLibrary;
  const load = new Load(program, '-', count, [timeoutMs, timeoutMs], gate.ports);
  await load.tell('gather');
  await load.until(({ astray, away, waiting }) => astray + away + waiting === 0, faultMs);
  await load.tell('begin');
  gate.fail(fault);
  const endsMs = libraries.map(() => Number.POSITIVE_INFINITY);
  await load.until(({ lost, lostCurator, lostKazoo }) => {
    for (const [index, ended] of [lost - lostCurator - lostKazoo, lostKazoo, lostCurator].entries())
      if (2 * ended > sessionsPerLibrary)
        endsMs[index] = Math.min(endsMs[index] ?? 0, gate.elapsedMs());
    return false;
  }, faultMs);
  load.close();
  gate.close();
  // The last byte of an address is the number of its session, from 1.
  const thirds = gate.attempts.map(
    (address) =>
      Math.floor((Number(address.split('.')[3]) - 1) / memberCount / 2) % libraries.length,
  );
  return endsMs.map((endMs, index) => ({
    endMs,
    attempts: thirds.filter((third) => third === index).length / sessionsPerLibrary,
  }));
}

/**
 * Opens three ports that lead to the server until `fail`. `attempts` has the addresses that connect
 * in the timeout after that, in which no library has given up yet.
 * @param {number} serverPort
 */
async function openGate(serverPort) {
  /** @type {Socket[]} */
  const sockets = [];
  /** @type {string[]} */
  const attempts = [];
  let failedMs = Number.NaN;
  const elapsedMs = () => performance.now() - failedMs;
  const keep = (/** @type {Socket} */ socket) => {
    sockets.push(socket);
    return socket.on('error', () => {});
  };
  const servers = Array.from({ length: memberCount }, () =>
    createServer((socket) => {
      keep(socket);
      if (Number.isNaN(failedMs)) socket.pipe(keep(connect(serverPort, '127.0.0.1'))).pipe(socket);
      else if (elapsedMs() < 0.9 * timeoutMs) attempts.push(socket.remoteAddress ?? '');
    }).listen(0, '127.0.0.1'),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const cut = () => {
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  const close = () => {
    for (const server of servers) server.close();
    cut();
  };
  const fail = (/** @type {Fault} */ fault) => {
    failedMs = performance.now();
    if (fault === 'refuse') close();
    else cut();
  };
  const ports = servers.map((server) => /** @type {AddressInfo} */ (server.address()).port);
  return { ports, attempts, elapsedMs, fail, close };
}
