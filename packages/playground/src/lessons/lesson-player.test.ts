import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { firstLeaderLesson } from './course/05-first-leader.ts';
import { writeLesson } from './course/07-write.ts';
import { rolesLesson } from './course/10-roles.ts';
import { openLesson, solveTo } from './testing/open-lesson.ts';

describe('LessonPlayer', () => {
  it('progress follows the position and the selected future', async () => {
    const steps = await openLesson(firstLeaderLesson);
    const early = await solveTo(steps, 1);
    await solveTo(steps, 4);
    await steps.player.seek(early);
    assert.equal(steps.progress.ends.length, 1);
    await steps.player.continueFromHere();
    await steps.player.advance(5000);
    assert.equal(steps.progress.ends.length, 1);
    await steps.player.selectFuture(1);
    assert.equal(steps.progress.ends.length, 4);
  });

  it('an action of the user is not repeated', async () => {
    const steps = await openLesson(rolesLesson);
    await solveTo(steps, 1);
    await steps.player.act({ isObserver: false, type: 'addMember' });
    assert.deepEqual(steps.remainingActions, [{ type: 'addMember', isObserver: false }]);
  });

  it('a step that cannot end is reported, and can be undone and solved', async () => {
    const steps = await openLesson(firstLeaderLesson);
    await solveTo(steps, 1);
    await steps.player.act({ type: 'kill', node: 'zk1' });
    assert.equal(steps.isOffTrack, false);
    await steps.finishStep();
    assert.equal(steps.isOffTrack, true);
    await steps.undoStep();
    assert.equal(steps.progress.ends.length, 1);
    await solveTo(steps, 4);
  });

  it('undo returns step by step to the start', async () => {
    const steps = await openLesson(writeLesson);
    await solveTo(steps, 6);
    for (let doneCount = 5; doneCount >= 0; doneCount--) {
      await steps.undoStep();
      assert.equal(steps.progress.ends.length, doneCount);
    }
    assert.deepEqual(steps.player.history.actions, []);
  });
});
