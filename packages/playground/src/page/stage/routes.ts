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
  // Bent inwards, so that it avoids the cards between its ends.
  const middle = between(a, b, 0.5);
  const control = between(middle, layout.centre, layout.width < layout.height ? 0.6 : 0.2);
  return [edgeOf(a, control), control, edgeOf(b, control)];
}

/** Leads through the opening of the ring. */
function clientRoute({ centre }: Layout, client: Box, member: Box): Curve {
  const start = { x: client.x, y: client.y - client.height / 2 };
  const control = {
    x: centre.x - (client.x + member.x - 2 * centre.x) / 5,
    y: between(start, member, 0.35).y,
  };
  return [start, control, edgeOf(member, control)];
}
