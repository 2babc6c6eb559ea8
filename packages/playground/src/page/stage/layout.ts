import type { NodeName } from '../../recording/names.ts';
import type { Box, Point, Size } from './geometry.ts';

/**
 * Places members on a ring and clients in rows below it. The ring is open at the bottom, where the
 * links of the clients enter. If `space` is too small, the layout is larger, and has a scale below
 * 1.
 */
export function layOut(
  members: readonly NodeName[],
  clients: readonly NodeName[],
  space: Size,
): Layout {
  const least = leastSize(members.length, clients.length, space.width);
  const scaleMax = Math.max(1.1, space.width / 800);
  const scale = Math.min(scaleMax, space.width / least.width, space.height / least.height);
  const width = space.width / scale;
  const height = space.height / scale;
  const rowsHeight = least.rows * rowHeight;
  const ringHeight = Math.min(height - rowsHeight, (least.height - rowsHeight) * 1.3);
  const top = (height - rowsHeight - ringHeight) / 2;
  const centre = { x: width / 2, y: top + ringHeight / 2 - margin / 2 };
  const reach = {
    width: Math.min(width - memberSize.width - margin, ringHeight * 1.5),
    height: ringHeight - memberSize.height - 2 * margin,
  };
  const boxes = new Map<NodeName, Box>();
  for (const [index, name] of members.entries()) {
    const { x, y } = placeOnRing(index, members.length, reach);
    boxes.set(name, { x: centre.x + x, y: centre.y + y, ...memberSize });
  }
  const columns = Math.ceil(clients.length / least.rows);
  for (const [index, name] of clients.entries()) {
    const row = Math.floor(index / columns);
    const inRow = Math.min(columns, clients.length - row * columns);
    const pitch = Math.min(176, (width - gap) / columns);
    const x = centre.x + ((index % columns) - (inRow - 1) / 2) * pitch;
    const y = top + ringHeight + (row + 0.5) * rowHeight;
    boxes.set(name, { x, y, width: pitch - gap, height: rowHeight - gap });
  }
  return { width, height, scale, centre, boxes };
}

/** The size at which cards leave room for the messages between them, and the rows of clients. */
export function leastSize(members: number, clients: number, spaceWidth: number) {
  const isNarrow = spaceWidth < 480;
  const width = isNarrow ? 420 : members > 4 || clients > 3 ? 640 : 560;
  // One row is reserved, so that the ring does not jump when the first client starts.
  const rows = Math.max(1, Math.ceil(clients / (isNarrow ? 3 : 4)));
  const levels = Math.max(2.3, Math.ceil(members / 2));
  return { width, height: levels * (isNarrow ? 150 : 138) + rows * rowHeight, rows };
}

/** The places of all cards, in units of `scale` pixels. */
export interface Layout extends Size {
  readonly scale: number;
  /** The centre of the ring. */
  readonly centre: Point;
  readonly boxes: ReadonlyMap<NodeName, Box>;
}

const memberSize = { width: 152, height: 92 };
const rowHeight = 74;
const margin = 24;
const gap = 10;

/** Clockwise from the top. The levels have equal distances, so cards cannot overlap. */
function placeOnRing(index: number, count: number, reach: Size): Point {
  const place = count % 2 === 1 ? index : index - 0.5;
  const level = Math.floor(Math.min(Math.abs(place), count - place));
  const lastLevel = Math.ceil(count / 2) - 1;
  const side = Math.sin((2 * Math.PI * place) / count);
  const distance = Math.max(
    (Math.abs(side) * reach.width) / 2,
    Math.min(reach.width / 2, memberSize.width * 0.85),
  );
  return {
    x: Math.sign(side) * distance,
    y: lastLevel === 0 ? 0 : (level / lastLevel - 0.5) * reach.height,
  };
}
