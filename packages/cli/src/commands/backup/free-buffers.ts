import { allowCollections, collectGarbage } from '@meerkat/server/offline';
import { archiverLimits } from '../../base/limits.ts';

/**
 * Frees the buffers of a round. An archiver creates few objects but large buffers, of which V8
 * would accumulate dozens of megabytes before it collects them.
 */
export function freeBuffers(): void {
  if (process.memoryUsage().arrayBuffers <= archiverLimits.idleBufferBytesMax) return;
  allowCollections();
  collectGarbage();
}
