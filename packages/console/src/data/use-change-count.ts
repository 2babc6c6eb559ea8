import { useEffect, useState } from 'preact/hooks';
import { isVisible } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { withQuery } from '../base/route.ts';
import { useStore } from '../base/store.ts';
import { localKey } from './local-key.ts';
import { apiUrl } from './request.ts';

/**
 * Returns a number that grows whenever the subtree at `path` may have changed.
 *
 * The event stream is used like a watch: the first change closes it, and it is opened again after a
 * pause. So a subtree with thousands of writes a second costs no more than polling, a quiet one
 * costs nothing, and a refused stream turns into polling.
 */
export function useChangeCount(path: string | undefined): number {
  const [count, setCount] = useState(0);
  const visible = useStore(isVisible);
  const hasKey = useStore(localKey) !== '';
  useEffect(() => {
    if (path === undefined || !visible) return undefined;
    let stream: EventSource;
    let timer: number | undefined;
    const increment = () => setCount((old) => old + 1);
    // A stream cannot send the key, and would miss the changes of private znodes.
    if (hasKey) {
      const poll = setInterval(increment, limits.listRefreshMs);
      return () => clearInterval(poll);
    }
    const pause = () => {
      increment();
      stream.close();
      timer = setTimeout(open, limits.listRefreshMs);
    };
    const open = () => {
      stream = new EventSource(apiUrl(withQuery('/events', { path })));
      // Covers the changes before this stream.
      stream.addEventListener('hello', increment);
      for (const type of ['change', 'end', 'error']) stream.addEventListener(type, pause);
    };
    open();
    return () => {
      stream.close();
      clearTimeout(timer);
    };
  }, [path, visible, hasKey]);
  return count;
}
