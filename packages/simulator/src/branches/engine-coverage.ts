import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { SourceMap, type SourceMapPayload } from 'node:module';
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
  session.disconnect();
  const files = new Map<string, Place[]>();
  for (const { url, functions } of result.sort((a, b) => (a.url < b.url ? -1 : 1))) {
    if (!url.startsWith(engineUrl)) continue;
    const payload = JSON.parse(readFileSync(new URL(`${url}.map`), 'utf8')) as SourceMapPayload;
    const compiled = readFileSync(new URL(url), 'utf8');
    const file = url.slice(engineUrl.length).replace(/\.js$/, '.ts');
    files.set(file, unexecutedPlaces(functions, compiled, new SourceMap(payload)));
  }
  return files;
}

const engineUrl = new URL('../../../engine/dist/', import.meta.url).href;
