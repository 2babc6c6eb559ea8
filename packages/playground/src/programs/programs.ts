import { configuration } from './configuration.ts';
import { discovery } from './discovery.ts';
import { election } from './election.ts';
import { lock } from './lock.ts';
import { naming } from './naming.ts';
import type { Programs } from './program.ts';
import { consumer, producer } from './queue.ts';
import { shell } from './shell.ts';

/** All programs that a client can run. */
export const programs: Programs = {
  shell,
  lock,
  election,
  producer,
  consumer,
  discovery,
  configuration,
  naming,
};
