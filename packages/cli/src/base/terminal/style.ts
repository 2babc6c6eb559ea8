/** A colour or weight of text. */
export type Tone = keyof typeof codes;

/** Returns `text` in a tone. */
export type Style = (tone: Tone, text: string) => string;

/** The style without escape sequences. */
export const plainStyle: Style = (_tone, text) => text;

/** The style of a terminal with colours. */
export const colorStyle: Style = (tone, text) => `\x1b[${codes[tone]}m${text}\x1b[0m`;

/** Returns the style for a stream. Node.js observes `NO_COLOR` and `TERM=dumb`. */
export function styleOf(stream: NodeJS.WriteStream): Style {
  return stream.isTTY && stream.hasColors() ? colorStyle : plainStyle;
}

const codes = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33, blue: 34, magenta: 35, cyan: 36 };
