import type { NodeName } from '../../recording/names.ts';
import type { MemberState } from '../../recording/states.ts';
import type { WorldState } from '../../recording/world-state.ts';
import { between, pathOf, pointOn } from './geometry.ts';
import type { Layout } from './layout.ts';
import { linkBetween, type Partition, sidesOf } from './partition.ts';
import { routeOf } from './routes.ts';

interface LinksProps {
  state: WorldState;
  layout: Layout;
  /** The partition that the user is drawing. */
  preview: Partition | null;
}

/** The links between all members, and from clients to their members. */
export function Links({ state, layout, preview }: LinksProps) {
  return (
    <g>
      <Wall state={state} layout={layout} />
      {shownLinks(state).map(([a, b, use]) => {
        const route = routeOf(layout, a, b);
        if (route === null) return null;
        const isCrossed = preview !== null && preview.a.includes(a) !== preview.a.includes(b);
        const condition = isCrossed ? 'cut' : linkBetween(state, a, b);
        const { x, y } = pointOn(route, 0.5);
        return (
          <g key={`${a} ${b}`} class={`link ${use} ${condition}`} data-link={`${a} ${b}`}>
            <path class="link-target" d={pathOf(route)} />
            <path class="link-line" d={pathOf(route)} />
            {condition !== 'normal' && (
              <g class="link-sign" transform={`translate(${x} ${y})`}>
                <circle r={8} />
                <path d={condition === 'cut' ? 'M-3-3l6 6m0-6l-6 6' : 'M0-4v4l3 2'} />
              </g>
            )}
          </g>
        );
      })}
    </g>
  );
}

type ShownLink = [a: NodeName, b: NodeName, use: 'idle' | 'replicates' | 'serves'];

function shownLinks(state: WorldState): ShownLink[] {
  const { members, clients } = state;
  const follows = (a: MemberState, b: MemberState) => a.leaderId === b.id && b.status !== 'down';
  const links = members.flatMap((a, index) =>
    members
      .slice(index + 1)
      .map(
        (b): ShownLink => [a.name, b.name, follows(a, b) || follows(b, a) ? 'replicates' : 'idle'],
      ),
  );
  for (const { name, memberId } of clients) {
    // A client without a connection shows one cut link, as the reason.
    const member =
      members.find(({ id }) => id === memberId) ??
      members.find((other) => linkBetween(state, name, other.name) === 'cut');
    if (member !== undefined) links.push([name, member.name, 'serves']);
  }
  return links;
}

/** A band between the sides of a partition, if one band can separate them. */
function Wall({ state, layout }: Omit<LinksProps, 'preview'>) {
  const sides = sidesOf(state);
  const [start, end, third] = state.members.flatMap(({ name }, index) => {
    const before = state.members.at(index - 1)?.name ?? name;
    if (sides.some((side) => side.includes(name) && side.includes(before))) return [];
    const route = routeOf(layout, before, name);
    return route === null ? [] : between(layout.centre, pointOn(route, 0.5), 1.4);
  });
  if (start === undefined || end === undefined || third !== undefined) return null;
  return <path class="wall" d={pathOf([start, layout.centre, end])} />;
}
