import { styleText } from 'node:util';

/** A colour or weight of text. */
export type Tone = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'blue' | 'magenta' | 'cyan';

/** Returns `text` in a tone. */
export type Style = (tone: Tone, text: string) => string;

/** The style without escape sequences. */
export const plainStyle: Style = (_tone, text) => text;

/** The style of a terminal with colours. */
export const colorStyle: Style = (tone, text) => styleText(tone, text, { validateStream: false });

/** Returns the style for a stream. Node.js observes `NO_COLOR` and `TERM=dumb`. */
export function styleOf(stream: NodeJS.WriteStream): Style {
  return stream.isTTY && stream.hasColors() ? colorStyle : plainStyle;
}
