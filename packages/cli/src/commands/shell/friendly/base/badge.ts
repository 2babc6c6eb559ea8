import { printable } from '../../../../base/terminal/printable.ts';
import { plainStyle, type Style } from '../../../../base/terminal/style.ts';

/** Returns a name in black or white on a colour; in bold without a valid colour. */
export function badge(name: string, color: string | undefined, style: Style): string {
  const rgb = rgbOf(color ?? '');
  if (rgb === undefined || style === plainStyle) return style('bold', printable(name));
  const [red, green, blue] = rgb;
  const isLight = 0.299 * red + 0.587 * green + 0.114 * blue > 150;
  // More terminals have the cube of 6 × 6 × 6 colours, at 0, 95, 135, ... 255, than 24-bit colours.
  const step = (value: number): number =>
    value < 48 ? 0 : Math.max(1, Math.round((value - 55) / 40));
  const background = 16 + 36 * step(red) + 6 * step(green) + step(blue);
  return `\x1b[1;38;5;${isLight ? 16 : 231};48;5;${background}m ${printable(name)} \x1b[0m`;
}

/** Parses `#rrggbb`; undefined for other text. */
export function rgbOf(color: string): [red: number, green: number, blue: number] | undefined {
  if (!/^#[\da-f]{6}$/i.test(color)) return undefined;
  const value = Number.parseInt(color.slice(1), 16);
  return [value >> 16, (value >> 8) & 0xff, value & 0xff];
}
