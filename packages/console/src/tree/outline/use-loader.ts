import type { ChildrenPage } from '@meerkat/api';
import { parentOf, znodeName } from '@meerkat/protocol';
import { useEffect, useRef, useState } from 'preact/hooks';
import { isVisible } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { pathsDownTo } from '../../base/paths.ts';
import type { Parameters } from '../../base/route.ts';
import { useStore } from '../../base/store.ts';
import { getJson, RequestError, revision, znodeUrl } from '../../data/request.ts';
import type { ReadChildren } from './child-list.ts';
import type { Outline } from './outline.ts';

/** Keeps the rows from `first` up to `end` loaded and current. Call `load` after a change. */
export function useLoader(outline: Outline, first: number, end: number) {
  const [state, setState] = useState<{ error?: RequestError }>({});
  const job = useRef({ first, end, isRunning: false, isWanted: false }).current;
  Object.assign(job, { first, end });
  const render = () => setState((old) => ({ ...old }));
  const work = async () => {
    job.isRunning = true;
    while (job.isWanted) {
      job.isWanted = false;
      await outline.load(job.first, job.end, render).then(
        () => setState({}),
        (error) => setState({ error: RequestError.of(error) }),
      );
    }
    job.isRunning = false;
  };
  const load = () => {
    job.isWanted = true;
    render();
    if (!job.isRunning) void work();
  };
  // While the list scrolls, missing names are loaded at once, and stats when it rests.
  const lacksNames = outline.rows(first, end).some(({ path }) => path === undefined);
  useEffect(() => {
    if (lacksNames) return load();
    const timer = setTimeout(load, limits.scrollRestMs);
    return () => clearTimeout(timer);
  }, [first, end]);
  useEffect(() => {
    if (!isVisible.value) return undefined;
    const refresh = () => {
      outline.invalidate();
      load();
    };
    refresh();
    const timer = setInterval(refresh, limits.listRefreshMs);
    return () => clearInterval(timer);
  }, [useStore(isVisible), useStore(revision)]);
  return { load, error: state.error };
}

/**
 * Reads children from the API. A missing znode has none, and an unreadable one only those on the
 * way to `knownPaths`; its panel says why.
 */
export function readChildren(
  path: string,
  parameters: Parameters,
  knownPaths: readonly string[],
): ReturnType<ReadChildren> {
  return getJson<ChildrenPage>(znodeUrl(path, { children: true, ...parameters })).catch(
    (error: unknown) => {
      const { isTemporary, body } = RequestError.of(error);
      if (isTemporary || body.code === 'TOOLARGE') throw error;
      return pageOfKnown(path, parameters, body.code === 'NOAUTH' ? knownPaths : []);
    },
  );
}

/** Nothing is known about these children, except that they may have children too. */
function pageOfKnown(path: string, parameters: Parameters, knownPaths: readonly string[]) {
  const below = knownPaths
    .flatMap(pathsDownTo)
    .filter((each) => each !== '/' && parentOf(each) === path);
  const names = [...new Set(below.map(znodeName))]
    .filter((name) => name.startsWith(String(parameters.prefix ?? '')))
    .sort();
  const offset = Number(parameters.offset ?? 0);
  const children = names.slice(offset, offset + Number(parameters.limit));
  const stats = children.map(() => ({ hasHadChildren: true }));
  // The names stand for the version of the list.
  return { children, stats, total: names.length, offset, pzxid: names.join('/') };
}
