// A process with many TLS sessions, started by tls-storm.mjs. It sends a message when they are
// open, and another one when all have lost their connections and returned.
import { RawSession } from './raw-session.mjs';
import { clientOptions } from './tls-files.mjs';

const sessionTimeoutMs = 10_000;
const openedAtOnce = 50;
const pingIntervalMs = 10;

const [user = '', count = '', ...portTexts] = process.argv.slice(2);
const ports = portTexts.map(Number);
const tls = clientOptions(user);
/** @type {RawSession[]} */
const sessions = [];

process.once('disconnect', () => process.exit());
// Each session pings three times per timeout.
const slots = Math.floor(sessionTimeoutMs / 3 / pingIntervalMs);
let pinged = Math.floor(performance.now() / pingIntervalMs);
setInterval(() => {
  for (; pinged < performance.now() / pingIntervalMs; pinged++) {
    for (let i = pinged % slots; i < sessions.length; i += slots) sessions[i]?.ping();
  }
}, pingIntervalMs);

const open = async () => {
  while (sessions.length < Number(count)) {
    const session = new RawSession(ports[sessions.length % ports.length] ?? 0, sessionTimeoutMs);
    session.tls = tls;
    sessions.push(session);
    await session.connect();
  }
};
await Promise.all(Array.from({ length: openedAtOnce }, open));
process.send?.('open');
const before = process.cpuUsage();
await Promise.all(sessions.map((session) => session.reconnectWhenClosed()));
const used = process.cpuUsage(before);
const expired = sessions.filter((session) => session.hasExpired).length;
process.send?.({ expired, herdCpuMs: (used.user + used.system) / 1000 });
