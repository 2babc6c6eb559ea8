// A child process with many sessions, each with an ephemeral znode. It sends a message when all
// are open.
//
//   session-herd.mjs <port> <sessions> <timeout, ms>
import { RawSession } from '../shared/raw-session.mjs';

/** Sessions opened at the same time. Bounded because a listener's backlog is short. */
const atOnce = 100;
const pingsEveryMs = 100;

const [port = 0, count = 0, timeoutMs = 0] = process.argv.slice(2).map(Number);
const sessions = Array.from({ length: count }, () => new RawSession(port, timeoutMs));
for (let start = 0; start < count; start += atOnce) {
  await Promise.all(
    sessions.slice(start, start + atOnce).map(async (session, i) => {
      await session.connect();
      await session.createEphemeral(`/herd-${start + i}`);
    }),
  );
}
// The pings are evenly distributed over a third of the timeout.
const perTick = Math.ceil((count * pingsEveryMs * 3) / timeoutMs);
let next = 0;
setInterval(() => {
  for (let i = 0; i < perTick; i++) sessions[next++ % count]?.ping();
}, pingsEveryMs);
process.send?.('open');
