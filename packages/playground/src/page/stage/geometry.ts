/** Points, boxes and curves in the plane of the stage. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A rectangle, by its centre. */
export interface Box extends Point, Size {}

/** A quadratic Bézier curve. */
export type Curve = readonly [start: Point, control: Point, end: Point];

/** The point at `share` of the way from `a` to `b`. Shares outside 0 to 1 extend the line. */
export function between(a: Point, b: Point, share: number): Point {
  return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share };
}

/** The length of the line from `a` to `b`. */
export function distance(a: Point, b: Point): number {
  return Math.hypot(b.x - a.x, b.y - a.y);
}

/** The point at `share` of a curve, from 0 to 1. */
export function pointOn([start, control, end]: Curve, share: number): Point {
  return between(between(start, control, share), between(control, end, share), share);
}

/** The point at which the line from the centre of a box towards `target` leaves the box. */
export function edgeOf(box: Box, target: Point): Point {
  const share = Math.min(
    box.width / Math.abs(target.x - box.x),
    box.height / Math.abs(target.y - box.y),
  );
  return between(box, target, Math.min(1, share / 2));
}

/** On which side of the endless line through `a` and `b` a point lies. */
export function isLeftOf(point: Point, a: Point, b: Point): boolean {
  return (b.x - a.x) * (point.y - a.y) < (b.y - a.y) * (point.x - a.x);
}

/** A curve as the data of an SVG path. */
export function pathOf([start, control, end]: Curve): string {
  return `M${start.x} ${start.y}Q${control.x} ${control.y} ${end.x} ${end.y}`;
}

/** A box as the style of an element with an absolute position. */
export function styleOf({ x, y, width, height }: Box) {
  const px = (value: number) => `${Math.round(value)}px`;
  return { left: px(x - width / 2), top: px(y - height / 2), width: px(width), height: px(height) };
}
