import type { Scenario } from '../../recording/actions.ts';
import { leaderOf } from '../../recording/world-state.ts';
import type { Playback } from '../base/playback.ts';

/** An ensemble with one shell, which starts after the first election. */
export function freeScenario(voters: number, observers: number): Scenario {
  const startMs = 200;
  const action = {
    type: 'addClient',
    node: 'zkCli',
    program: 'shell',
    member: 1,
    sessionTimeoutMs: 10_000,
  } as const;
  return { seed: 1, voters, observers, setUp: [{ timeMs: startMs, action }], startMs };
}

/** Plays the first election in about a second, then continues at the automatic speed. */
export function playOpening(playback: Playback): void {
  const openingSpeed = 1 / 10;
  playback.speed.set(openingSpeed);
  playback.play();
  const unsubscribe = playback.frame.subscribe(() => {
    if (leaderOf(playback.frame.value.moment) === undefined) return;
    unsubscribe();
    if (playback.speed.value === openingSpeed) playback.speed.set('auto');
  });
}
