import { assert } from '@meerkat/protocol';
import type { SeededRandom } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { MembershipChanges } from '../ensemble/membership-changes.ts';

/** Changes the members, their roles and their weights, and waits until all of them serve. */
export function reconfigure(world: EnsembleWorld, random: SeededRandom): void {
  const [admin] = world.clients;
  assert(admin !== undefined, 'an ensemble with spare members has a client');
  const kinds = ['add', 'remove', 'replace', 'another role', 'all members', 'all members'];
  const changes = new MembershipChanges(random, world, (member) => world.start(member), kinds);
  for (let steps = 2 + random.below(8); steps > 0; steps--) {
    if (admin.isIdle) {
      admin.open(changes.drawOpening({ sessionTimeoutMs: 20_000, credentials: null }));
      world.sessions.watch(admin.record);
    } else if (admin.isConnected) changes.act(admin);
    world.runFor(world.tickTimeMs);
  }
  admin.close();
  const areAllServing = (): boolean =>
    world.members.every(({ id, isServing }) => isServing || !world.configurations.has(id));
  const describe = (): string => world.describeMembers();
  world.runUntil(areAllServing, 30 * world.tickTimeMs, 'the new members serve', describe);
  world.configurations.forgetAsked();
}
