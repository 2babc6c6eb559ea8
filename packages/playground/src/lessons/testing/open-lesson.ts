import assert from 'node:assert/strict';
import { Player } from '../../playback/player.ts';
import type { Message } from '../../recording/events.ts';
import type { Moment } from '../../recording/recording.ts';
import { newRunner } from '../../testing/players.ts';
import type { Lesson } from '../lesson.ts';
import { LessonPlayer } from '../lesson-player.ts';

/** Opens a lesson as the page does. */
export async function openLesson(lesson: Lesson): Promise<LessonPlayer> {
  const player = await Player.open(newRunner(), lesson.scenario);
  if (!lesson.view.showsClients) player.hidden = ['ping', 'client'];
  return new LessonPlayer(lesson, player);
}

/** Finishes the steps up to `number`, one at a time. Returns the outcome of that step. */
export async function solveTo(steps: LessonPlayer, number: number): Promise<Outcome> {
  const { player } = steps;
  for (let count = steps.progress.ends.length; count < number; count++) {
    await steps.finishStep();
    assert.equal(steps.progress.ends.length, count + 1, `step ${count + 1} ends, and no other`);
  }
  const { moment, recording } = player;
  const messages = recording.events
    .slice(steps.progress.ends.at(-2)?.eventCount, moment.eventCount)
    .filter((event) => event.kind === 'message')
    .filter(
      ({ timeMs, channel }) => channel !== 'ping' && timeMs >= (player.scenario.startMs ?? 0),
    );
  return { ...moment, messages };
}

/** The world at the end of a step, and the messages of the step without pings. */
export interface Outcome extends Moment {
  readonly messages: readonly Message[];
}
