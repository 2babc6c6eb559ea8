import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { limits } from '../recording/limits.ts';
import { course } from './course/course.ts';
import type { Lesson, Text } from './lesson.ts';
import { openLesson, solveTo } from './testing/open-lesson.ts';

for (const [index, { title, load }] of course.entries()) {
  const lesson = await load();
  describe(`lesson ${index + 1}`, () => {
    it('each step is finished by its actions, and not by waiting', async () => {
      const steps = await openLesson(lesson);
      const { player } = steps;
      for (const [doneCount, { actions }] of lesson.steps.entries()) {
        if (actions.length > 0) {
          const start = player.moment;
          await player.advance(limits.lessonStepMsMax);
          assert.equal(steps.progress.ends.length, doneCount, `step ${doneCount + 1} waits`);
          await player.seek(start);
        }
        await solveTo(steps, doneCount + 1);
      }
    });

    it('a user who takes seconds between the actions of a step finishes too', async () => {
      const steps = await openLesson(lesson);
      for (const [doneCount, step] of lesson.steps.entries()) {
        for (const [at, action] of step.actions.entries()) {
          if (at > 0) await steps.player.advance(7300);
          await steps.player.act(action);
        }
        while (steps.progress.step === step && !steps.isOffTrack)
          await steps.player.play(67, 'auto');
        assert.equal(steps.progress.ends.length, doneCount + 1);
      }
    });

    it('every text has a Chinese form with the same code', () => {
      const codeIn = (text: string) => new Set(text.match(/`[^`]+`/g));
      for (const { en, zh } of [title, ...textsOf(lesson)]) {
        assert.match(zh, /\p{Script=Han}/u);
        assert.doesNotMatch(en, /\p{Script=Han}/u);
        assert.deepEqual(codeIn(zh), codeIn(en));
        for (const text of [en, zh]) assert.doesNotMatch(text.replace(/([`*]).+?\1/g, ''), /[`*]/);
      }
    });
  });
}

function textsOf({ introduction, steps, insight, quiz, javaNote }: Lesson): Text[] {
  const texts = [introduction, insight, javaNote, ...(quiz ? [quiz.question, quiz.answer] : [])];
  return [...texts, ...steps.flatMap(({ task, result }) => [task, result])];
}
