import type { SeededRandom } from '@meerkat/world';
import { anyUp, type Fault } from './fault.ts';
import { purgeFiles } from './purge.ts';

/** Faults of processes and their clocks. */
export const processFaults: Readonly<Record<string, Fault>> = {
  crash: (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    host.crash(member, random.percent(60) ? 'power' : 'kill');
    return true;
  },
  'crash in the middle': (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    const operations = 1 + random.below(random.percent(50) ? 20 : 300);
    const how = random.percent(60) ? 'power' : 'kill';
    host.logEvent(`${member.id} will crash at I/O operation ${operations}, by ${how}`);
    member.crashAfter(operations, how);
    return true;
  },
  'leader crash': (host, random) => {
    const leader = host.members.find(({ role }) => role === 'leading');
    if (leader === undefined) return false;
    if (random.percent(50)) host.crash(leader, random.percent(60) ? 'power' : 'kill');
    else leader.crashAfter(1 + random.below(30), 'power');
    return true;
  },
  blackout: (host, random) => {
    const up = host.members.filter(({ isUp }) => isUp);
    if (up.length === 0) return false;
    host.logEvent('the power fails everywhere');
    for (const member of up) if (random.percent(90)) host.crash(member, 'power');
    return true;
  },
  'blackout in the middle': (host, random) => {
    const up = host.members.filter(({ isUp }) => isUp);
    if (up.length === 0) return false;
    host.logEvent('all members will crash during an I/O operation');
    for (const member of up) member.crashAfter(1 + random.below(40), 'power');
    return true;
  },
  stop: (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    host.stop(member);
    return true;
  },
  pause: (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    const ms = random.below(random.percent(50) ? 1000 : 10 * host.tickTimeMs);
    host.logEvent(`${member.id} is paused for ${ms} ms`);
    member.pause(ms);
    return true;
  },
  'regular pauses': (host, random, isOver) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    const everyMs = 1000 + random.below(4000);
    const longestMs = 100 + random.below(900);
    host.logEvent(`${member.id} is paused for up to ${longestMs} ms every ${everyMs} ms`);
    let left = 2 + random.below(30);
    const pause = (): void => {
      left -= 1;
      if (isOver() || left === 0) return;
      member.pause(100 + random.below(longestMs));
      host.after(everyMs, pause);
    };
    pause();
    return true;
  },
  'client pause': (host, random) => {
    const client = host.clients[random.below(host.clients.length)];
    const ms = random.below(8 * host.tickTimeMs);
    host.logEvent(`${client?.name} is paused for ${ms} ms`);
    client?.pause(ms);
    return true;
  },
  'client crash': (host, random) => {
    const client = host.clients[random.below(host.clients.length)];
    host.logEvent(`${client?.name} is gone`);
    client?.crash();
    return true;
  },
  'wall clock jump': (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    const ms = random.percent(70) ? random.below(200_000) - 100_000 : drawHours(random);
    host.logEvent(`the wall clock of ${member.id} jumps by ${ms} ms`);
    member.jumpWallClock(ms);
    return true;
  },
  'clock drift': (host, random) => {
    // Takes effect at its next start.
    const member = host.members[random.below(host.members.length)];
    if (member === undefined) return false;
    member.clockOptions = {
      rate: 0.97 + random.below(60) / 1000,
      wallOffsetMs: random.below(10_000),
    };
    return true;
  },
  purge: (host, random) => {
    const member = anyUp(host, random);
    if (member === undefined) return false;
    return purgeFiles(member, 3 + random.below(2), (text) => host.logEvent(text));
  },
  snapshot: (host, random) => {
    const member = anyUp(host, random);
    return member?.replica?.beginSnapshot() ?? false;
  },
};

/** Draws a jump of a wall clock by one to fifty hours, in either direction, ms. */
export function drawHours(random: SeededRandom): number {
  return (random.percent(50) ? 1 : -1) * (hourMs + random.below(49 * hourMs));
}

const hourMs = 3_600_000;
