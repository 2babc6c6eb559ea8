import { useLayoutEffect, useState } from 'preact/hooks';
import type { CourseEntry, Lesson } from '../lessons/lesson.ts';
import { Player } from '../playback/player.ts';
import type { SharedLink } from '../playback/share-link.ts';
import { WorkerRunner } from '../playback/worker-runner.ts';
import type { Scenario } from '../recording/actions.ts';
import { leaderOf } from '../recording/world-state.ts';
import { Playback } from './base/playback.ts';
import { resetView } from './base/view.ts';

interface OpenWorld {
  readonly playback: Playback;
  /** Undefined in the free mode. */
  readonly lesson: Lesson | undefined;
}

/**
 * Runs the world of a link in a worker while the component is shown. Lessons and shared moments
 * open paused. Returns null while the world starts, and an error if it cannot.
 */
export function useWorld(
  link: SharedLink,
  entry: CourseEntry | undefined,
): OpenWorld | Error | null {
  const [world, setWorld] = useState<OpenWorld | Error | null>(null);
  useLayoutEffect(() => {
    const runner = new WorkerRunner(new Worker('worker.js', { type: 'module' }));
    let playback: Playback | undefined;
    let isClosed = false;
    const open = async () => {
      const lesson = await entry?.load().catch(failToLoad);
      const scenario = lesson?.scenario ?? freeScenario(link.voters, link.observers);
      const player = await Player.open(runner, scenario, link.history);
      const isOpening = lesson === undefined && link.history.timeMs === 0;
      if (isOpening) await player.seek(0);
      playback = new Playback(player);
      if (isOpening) playOpening(playback);
      setWorld({ playback, lesson });
    };
    resetView();
    setWorld(null);
    open().catch((error: Error) => isClosed || setWorld(error));
    return () => {
      isClosed = true;
      playback?.pause();
      runner.close();
    };
  }, [link, entry]);
  return world;
}

function failToLoad(cause: unknown): never {
  throw new Error('The lesson has not loaded. Reload the page.', { cause });
}

/** An ensemble with one shell, which starts after the first election. */
function freeScenario(voters: number, observers: number): Scenario {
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
function playOpening(playback: Playback): void {
  const openingSpeed = 1 / 10;
  playback.speed.set(openingSpeed);
  playback.play();
  const unsubscribe = playback.frame.subscribe(() => {
    if (leaderOf(playback.frame.value.moment) === undefined) return;
    unsubscribe();
    if (playback.speed.value === openingSpeed) playback.speed.set('auto');
  });
}
