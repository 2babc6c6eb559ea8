import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';

/** Rows that are rendered above and below the visible ones. */
const spareRows = 6;

/**
 * Computes which rows of a long list are visible in the scrolling element `ref`. All rows have the
 * same height. A list that is higher than browsers allow scrolls faster than its scroll bar.
 */
export function useVirtualList(count: number, rowPx: number) {
  const ref = useRef<HTMLDivElement>(null);
  const [{ scrollPx, viewPx }, setView] = useState({ scrollPx: 0, viewPx: 0 });
  const measure = () =>
    setView({ scrollPx: ref.current?.scrollTop ?? 0, viewPx: ref.current?.clientHeight ?? 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);

  const fullPx = count * rowPx;
  const heightPx = Math.min(fullPx, limits.listHeightPx);
  const speed = fullPx > heightPx ? (fullPx - viewPx) / (heightPx - viewPx) : 1;
  const topPx = scrollPx * speed;
  const end = Math.min(count, Math.ceil((topPx + viewPx) / rowPx) + spareRows);
  const first = Math.max(0, Math.min(end, Math.floor(topPx / rowPx)) - spareRows);
  return {
    ref,
    onScroll: measure,
    first,
    end,
    /** The style of the element that contains the rows from `first` to `end`. */
    style: { height: `${heightPx}px`, paddingTop: `${first * rowPx - topPx + scrollPx}px` },
    rowsPerView: Math.max(1, Math.floor(viewPx / rowPx)),
    /** Scrolls as little as possible to make a row visible. */
    reveal(index: number): void {
      if (ref.current === null) return;
      const lowestPx = (index + 1) * rowPx - ref.current.clientHeight;
      ref.current.scrollTop = Math.min(Math.max(topPx, lowestPx), index * rowPx) / speed;
      measure();
    },
  };
}
