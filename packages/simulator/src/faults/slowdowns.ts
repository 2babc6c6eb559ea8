/** Makes a part of a member 10 to 1,000 times slower than a healthy one. */
import { type PeerFabric, pick, type SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { type Fault, healLater } from './fault.ts';

/** Returns a function that ends the slowdown. */
type Slowdown = (member: EnsembleMember, factor: number, world: SlowWorld) => () => void;

interface SlowWorld {
  readonly fabric: PeerFabric;
  readonly members: readonly EnsembleMember[];
}

/** The bandwidth of a healthy link. It is low, so that small bursts fill a slow one. */
export const healthyBytesPerMs = 5000;
export const healthySyncMs = 2.5;
const healthyReadMs = 0.02;
const queueMs = 100;
/** The largest result of `drawFactor`. */
export const factorMax = 1000;
/** Added to a seed for the draws of slowdowns, so that its other draws do not depend on them. */
export const slowSeed = 0x51e0_0000;

export const slowdowns: Readonly<Record<string, Slowdown>> = {
  'sends slowly': ({ host }, factor, { fabric, members }) =>
    fabric.throttle([host], hostsOf(members), healthyBytesPerMs / factor, queueMs),
  'receives slowly': ({ host }, factor, { fabric, members }) =>
    fabric.throttle(hostsOf(members), [host], healthyBytesPerMs / factor, queueMs),
  'syncs slowly': (member, factor) => {
    member.syncMs = Math.round(healthySyncMs * factor);
    return () => {
      member.syncMs = 0;
    };
  },
  'computes slowly': (member, factor) => {
    member.readMs = healthyReadMs * factor;
    return () => {
      member.readMs = 0;
    };
  },
};

/** Each slowdown as a fault that mostly passes. */
export const slowFaults: Readonly<Record<string, Fault>> = Object.fromEntries(
  Object.entries(slowdowns).map(([name, slowdown]): [string, Fault] => [
    `a member ${name}`,
    (host, random, isOver) => {
      const [member, factor] = [pick(random, host.members), drawFactor(random)];
      host.logEvent(`${member.id} ${name}, ${factor} times`);
      healLater(host, random, isOver, slowdown(member, factor, host));
      return true;
    },
  ]),
);

/** Draws how many times slower a part is. Each power of ten is equally likely. */
export function drawFactor(random: SeededRandom): number {
  return Math.round(10 ** (1 + random.below(201) / 100));
}

function hostsOf(members: readonly EnsembleMember[]): string[] {
  return members.map(({ host }) => host);
}
