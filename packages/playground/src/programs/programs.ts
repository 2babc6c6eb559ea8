import { configuration } from './configuration.ts';
import { discovery } from './discovery.ts';
import { election } from './election.ts';
import { lock } from './lock.ts';
import { naming } from './naming.ts';
import type { Programs } from './program.ts';
import { consumer, producer } from './queue.ts';

/** All programs that a client can run. */
export const programs: Programs = {
  lock,
  election,
  producer,
  consumer,
  discovery,
  configuration,
  naming,
};
