import { Session } from 'node:inspector/promises';
import { type Place, unexecutedPlaces } from './unexecuted-places.ts';

/**
 * Returns the places of the engine that `run` does not execute, by source file.
 * @param run has to import the engine itself: V8 counts only in code that it compiles afterwards
 */
export async function findUnexecuted(run: () => Promise<void>): Promise<Map<string, Place[]>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  await run();
  const { result } = await session.post('Profiler.takePreciseCoverage');
  // The debugger has the text that V8 has counted in: the source with spaces for its types.
  await session.post('Debugger.enable');
  const files = new Map<string, Place[]>();
  for (const { url, scriptId, functions } of result.sort((a, b) => (a.url < b.url ? -1 : 1))) {
    if (!url.startsWith(engineUrl)) continue;
    const { scriptSource } = await session.post('Debugger.getScriptSource', { scriptId });
    files.set(url.slice(engineUrl.length), unexecutedPlaces(functions, scriptSource));
  }
  session.disconnect();
  return files;
}

const engineUrl = new URL('../../../engine/src/', import.meta.url).href;
