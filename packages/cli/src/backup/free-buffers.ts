import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { archiverLimits } from '../base/limits.ts';

let collectGarbage: (() => void) | undefined;

/**
 * Frees the buffers of a round. An archiver creates few objects but large buffers, of which V8
 * would accumulate dozens of megabytes before it collects them.
 */
export function freeBuffers(): void {
  if (process.memoryUsage().arrayBuffers <= archiverLimits.idleBufferBytesMax) return;
  if (collectGarbage === undefined) {
    setFlagsFromString('--expose-gc');
    collectGarbage = runInNewContext('gc') as () => void;
  }
  collectGarbage();
}
