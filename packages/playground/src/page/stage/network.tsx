import { useMemo, useRef, useState } from 'preact/hooks';
import type { WorldState } from '../../recording/world-state.ts';
import { between, distance, isLeftOf, type Point, pathOf } from './geometry.ts';
import type { Layout } from './layout.ts';
import { Links } from './links.tsx';
import type { OnMenu } from './menu-target.ts';
import { type Partition, partitionBy } from './partition.ts';

interface NetworkProps {
  state: WorldState;
  layout: Layout;
  onMenu: OnMenu | undefined;
  onPartition: (partition: Partition) => void;
}

/**
 * The ground of the stage with its links. A drag draws a partition, and a click on a link opens its
 * menu. The keyboard has both in the menus of the cards and in the toolbar.
 */
export function Network({ state, layout, onMenu, onPartition }: NetworkProps) {
  const press = useRef<{ start: Point; link: string | undefined } | null>(null);
  const [line, setLine] = useState<Line | null>(null);
  const lineTo = (event: GroundEvent): Line | null => {
    const start = press.current?.start;
    const end = pointOf(event, layout);
    return start !== undefined && distance(start, end) > dragLengthMin ? [start, end] : null;
  };
  const partitionAt = (at: Line | null) =>
    at && partitionBy(state, (name) => isLeftOf(layout.boxes.get(name) ?? layout.centre, ...at));
  const endPress = () => {
    press.current = null;
    setLine(null);
  };
  const handlers = onMenu && {
    onPointerDown(event: GroundEvent) {
      if (event.button !== 0 || !(event.target instanceof Element)) return;
      const link = event.target.closest<SVGElement>('[data-link]')?.dataset.link;
      press.current = { start: pointOf(event, layout), link };
      event.currentTarget.setPointerCapture(event.pointerId);
    },
    onPointerMove: (event: GroundEvent) => press.current && setLine(lineTo(event)),
    onPointerUp(event: GroundEvent) {
      const partition = partitionAt(lineTo(event));
      const [node, peer] = press.current?.link?.split(' ') ?? [];
      if (partition !== null) onPartition(partition);
      else if (node && peer) onMenu({ node, peer, anchor: new DOMRect(event.x, event.y) });
      endPress();
    },
    onPointerCancel: endPress,
  };
  const links = useMemo(
    () => <Links state={state} layout={layout} preview={partitionAt(line)} />,
    [state.members, state.clients, state.links, layout, line],
  );
  return (
    <svg class={`network ${onMenu ? 'editable' : ''}`} aria-hidden="true" {...handlers}>
      {links}
      {line && <path class="drawn-line" d={endlessPath(line, layout)} />}
    </svg>
  );
}

type Line = readonly [Point, Point];
type GroundEvent = PointerEvent & { currentTarget: SVGSVGElement };

/** A shorter drag is a click. */
const dragLengthMin = 30;

function pointOf(event: GroundEvent, { scale }: Layout): Point {
  const { left, top } = event.currentTarget.getBoundingClientRect();
  return { x: (event.x - left) / scale, y: (event.y - top) / scale };
}

function endlessPath([start, end]: Line, { width, height }: Layout): string {
  const share = (width + height) / distance(start, end);
  return pathOf([between(start, end, -share), start, between(start, end, share)]);
}
