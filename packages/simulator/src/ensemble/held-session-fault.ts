import { defaultEnsembleConfig } from '@meerkat/engine';
import { setBlocked } from '../faults/fault.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/**
 * Cuts a follower off from the other members, if it has a session that would expire during its
 * hold: one whose timeout is a little longer than `syncLimit`. Yields the time until then, ms. Any
 * other fault meanwhile would end the leader or the connection, so random ones rarely get there.
 */
export function* outlastSession(world: EnsembleWorld): Generator<number> {
  const { members, settings, tickTimeMs } = world;
  const { syncLimitTicks } = { ...defaultEnsembleConfig, ...settings.rare?.ensemble };
  for (const { connection, record } of world.clients) {
    const alone = members.find(({ host }) => host === connection?.serverHost);
    const ratio = record.timeoutMs / (syncLimitTicks * tickTimeMs);
    if (
      alone?.role !== 'following' ||
      record.isLocal ||
      record.isGreedy ||
      ratio <= 1 ||
      ratio > 1.7
    )
      continue;
    const others = members.filter((each) => each !== alone).map(({ host }) => host);
    world.logEvent(`${alone.id} is cut off from the other members, not from its clients`);
    setBlocked(world, [alone.host], others, true);
    yield record.timeoutMs + 2 * tickTimeMs;
    setBlocked(world, [alone.host], others, false);
    return;
  }
}
