import { memberIdOf, type NodeName } from '../../recording/names.ts';
import { type Box, between, type Curve, edgeOf } from './geometry.ts';
import type { Layout } from './layout.ts';

/** The way from the edge of one card to the edge of another; null if one of them is not shown. */
export function routeOf(layout: Layout, from: NodeName, to: NodeName): Curve | null {
  const a = layout.boxes.get(from);
  const b = layout.boxes.get(to);
  if (a === undefined || b === undefined) return null;
  if (memberIdOf(from) === null) return clientRoute(layout, a, b);
  if (memberIdOf(to) === null) {
    const [end, control, start] = clientRoute(layout, b, a);
    return [start, control, end];
  }
  // Bent inwards, and far inwards if another card can lie between its ends.
  const middle = between(a, b, 0.5);
  const isStacked = Math.abs(a.x - b.x) < a.width / 2 && Math.abs(a.y - b.y) > 2.5 * a.height;
  const control = between(middle, layout.centre, isStacked ? 0.9 : 0.1);
  return [edgeOf(a, control), control, edgeOf(b, control)];
}

/** Leads directly to the lowest members, and to the others through the opening of the ring. */
function clientRoute({ centre, boxes }: Layout, client: Box, member: Box): Curve {
  const start = { x: client.x, y: client.y - client.height / 2 };
  const isBehindOthers = [...boxes].some(
    ([name, { y }]) => memberIdOf(name) !== null && y > member.y,
  );
  const control = isBehindOthers
    ? {
        x: centre.x - (client.x - centre.x) / 10,
        y: between(start, member, member.x === centre.x ? 0.15 : 0.7).y,
      }
    : between(start, member, 0.2);
  return [start, control, edgeOf(member, control)];
}
