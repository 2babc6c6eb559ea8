import type { Lesson } from '../lesson.ts';
import { treeLesson } from './01-tree.ts';
import { statLesson } from './02-stat.ts';
import { watchesLesson } from './03-watches.ts';
import { sessionsLesson } from './04-sessions.ts';
import { firstLeaderLesson } from './05-first-leader.ts';
import { leaderDiesLesson } from './06-leader-dies.ts';
import { writeLesson } from './07-write.ts';
import { phasesLesson } from './08-phases.ts';
import { partitionLesson } from './09-partition.ts';
import { rolesLesson } from './10-roles.ts';
import { lockLesson } from './11-lock.ts';
import { patternsLesson } from './12-patterns.ts';

/** All lessons, in order. Links refer to a lesson by its number, which counts from 1. */
export const course: readonly Lesson[] = [
  treeLesson,
  statLesson,
  watchesLesson,
  sessionsLesson,
  firstLeaderLesson,
  leaderDiesLesson,
  writeLesson,
  phasesLesson,
  partitionLesson,
  rolesLesson,
  lockLesson,
  patternsLesson,
];
