import { assert } from '@meerkat/protocol';
import type { Programs } from '../programs/program.ts';
import type { Command, WorldRunner } from '../recording/commands.ts';
import { limits } from '../recording/limits.ts';
import type { Batch } from '../recording/recording.ts';
import { isStep } from '../recording/steps.ts';
import { World, type WorldLimits } from './world.ts';

/** Runs a world in this thread: in the worker of the page, or in Node. */
export class LocalRunner implements WorldRunner {
  readonly #programs: Programs;
  readonly #limits: WorldLimits;
  #world: World | null = null;

  constructor(programs: Programs, worldLimits: WorldLimits = limits) {
    this.#programs = programs;
    this.#limits = worldLimits;
  }

  async run(command: Command): Promise<Batch> {
    const world =
      command.type === 'open'
        ? new World(command.scenario, this.#programs, this.#limits)
        : this.#world;
    assert(world !== null, 'the first command opens a world');
    await execute(world, command);
    // The previous world remains if a new one fails.
    this.#world = world;
    return world.take();
  }
}

async function execute(world: World, command: Command): Promise<void> {
  switch (command.type) {
    case 'open': {
      const { setUp = [] } = command.scenario;
      for (const [index, { timeMs, action }] of [...setUp, ...command.actions].entries()) {
        await world.advance(timeMs);
        await world.act(action, index < setUp.length);
      }
      return world.advance(command.untilMs);
    }
    case 'advance':
      return world.advance(command.untilMs);
    case 'advanceToStep':
      return world.advance(command.untilMs, (event) => isStep(event, command.hidden));
    case 'act':
      return world.act(command.action, false);
  }
}
