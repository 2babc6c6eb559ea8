import type { SeededRandom } from '@meerkat/world';
import type { SubtreeWorld } from './subtree-world.ts';

/**
 * Faults for the moments at which a command writes. Random times would seldom meet them. `server`
 * is the host that the command is connected to.
 */
export const aimedFaults: Readonly<
  Record<string, (world: SubtreeWorld, random: SeededRandom, server: string) => void>
> = {
  'is killed': (world) => world.operator.crash(),
  'is killed soon': (world, random) => world.after(random.below(30), () => world.operator.crash()),
  'loses its connection soon': (world, random) => cutSoon(world, random),
  'is paused soon': (world, random) => {
    const ms = random.below(20 * world.tickTimeMs);
    world.after(random.below(30), () => world.operator.pause(ms));
  },
  'loses its connection while its follower holds requests back': (world, random, server) => {
    const leader = world.members.find(({ role }) => role === 'leading');
    if (leader === undefined) return;
    world.fabric.setSlow(server, leader.host, (1 + random.below(3)) * world.tickTimeMs);
    world.after(100, () => world.fabric.setSlow(server, leader.host, 0));
    cutSoon(world, random);
  },
};

function cutSoon(world: SubtreeWorld, random: SeededRandom): void {
  world.after(random.below(30), () => world.fabric.cutAllOf(world.operator.host));
}
