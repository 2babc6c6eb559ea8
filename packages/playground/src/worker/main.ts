/** The entry of the Web Worker. It has no timer: the world runs only while a command does. */
import { programs } from '../programs/programs.ts';
import type { Command, WorkerReply } from '../recording/commands.ts';
import { LocalRunner } from '../world/local-runner.ts';

const runner = new LocalRunner(programs);
let previous = Promise.resolve();

addEventListener('message', ({ data }: MessageEvent<Command>) => {
  previous = previous.then(async () => postMessage(await answer(data)));
});

async function answer(command: Command): Promise<WorkerReply> {
  try {
    return { batch: await runner.run(command) };
  } catch (error) {
    return { error: String(error) };
  }
}
