import { invalidValue, quoteValue, ValueError } from '../settings/configuration-error.ts';

/**
 * Receives a warning about a value with a surprising effect. Like the message of a `ValueError`, it
 * continues a sentence that begins with the key.
 */
export type Warn = (warning: string) => void;

/** Parses the text of a setting. */
export interface Reader<Value> {
  /** Type and unit, for the documentation. */
  readonly type: string;
  /**
   * @returns undefined when the default is to be used
   * @throws ValueError when the text is invalid
   */
  read(text: string, warn: Warn): Value | undefined;
}

/** Limits and unit of a number. */
export interface NumberOptions {
  readonly min?: number;
  readonly max?: number;
  readonly unit?: string;
}

const int32Max = 0x7fffffff;

/** Reads a whole number like `Integer.parseInt`: decimal digits with an optional sign. */
export function integer(options: NumberOptions = {}): Reader<number> {
  return numberReader(options, (text) => (/^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN));
}

/**
 * Reads a whole number like `Integer.decode`: `0x`, `0X` and `#` are prefixes of hexadecimal
 * numbers, `0` of octal ones. Java reads most system properties in this way.
 */
export function decodedInteger(options: NumberOptions = {}): Reader<number> {
  const reader = numberReader(options, (text) => decode(text));
  return {
    type: reader.type,
    read(text, warn) {
      const value = reader.read(text, warn);
      if (/^[+-]?0\d/.test(text)) {
        warn(`is ${text}, which is octal for ${value}; remove the leading 0 for a decimal number`);
      }
      return value;
    },
  };
}

function numberReader(options: NumberOptions, parse: (text: string) => number): Reader<number> {
  const { min = -int32Max - 1, max = int32Max, unit } = options;
  return {
    type: unit ?? 'number',
    read(text) {
      const value = parse(text);
      if (value >= min && value <= max) return value;
      throw invalidValue(text, min === max ? `${min}` : `a whole number from ${min} to ${max}`);
    },
  };
}

function decode(text: string): number {
  const [, sign, prefix = '', digits = ''] =
    /^([+-]?)(0[xX]|#|0(?=.))?([0-9a-fA-F]+)$/.exec(text) ?? [];
  const radix = prefix === '' ? 10 : prefix === '0' ? 8 : 16;
  const isNumber = radix === 16 || (radix === 8 ? /^[0-7]+$/ : /^\d+$/).test(digits);
  const value = isNumber && digits !== '' ? Number.parseInt(digits, radix) : Number.NaN;
  return sign === '-' ? -value : value;
}

/** Reads a number like `Double.parseDouble`. */
export function fraction(options: NumberOptions = {}): Reader<number> {
  const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY, unit } = options;
  return {
    type: unit ?? 'fraction',
    read(text) {
      const match = /^([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)[fd]?$/i.exec(text);
      const value = Number(match?.[1] ?? Number.NaN);
      if (value >= min && value <= max) return value;
      throw invalidValue(
        text,
        max === Number.POSITIVE_INFINITY ? 'a number' : `a number of at most ${max}`,
      );
    },
  };
}

/**
 * Makes a reader use the default for an invalid value, with a warning, and for an empty one. Java
 * treats most system properties in this way.
 */
export function orDefault<Value>(reader: Reader<Value>): Reader<Value> {
  return {
    type: reader.type,
    read(text, warn) {
      if (text === '') return undefined;
      try {
        return reader.read(text, warn);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        warn(`${error.message}; the default is used`);
        return undefined;
      }
    },
  };
}

/** Makes a reader use the default for an empty value. */
export function unlessEmpty<Value>(reader: Reader<Value>): Reader<Value> {
  return {
    type: reader.type,
    read: (value, warn) => (value === '' ? undefined : reader.read(value, warn)),
  };
}

/** Makes a reader raise a smaller number to `min`, with a warning. */
export function atLeast(min: number, reader: Reader<number>): Reader<number> {
  return within(min, Number.POSITIVE_INFINITY, reader);
}

/** Makes a reader replace a number outside of a range by the nearer end, with a warning. */
export function within(min: number, max: number, reader: Reader<number>): Reader<number> {
  return {
    type: reader.type,
    read(text, warn) {
      const value = reader.read(text, warn);
      if (value === undefined || (value >= min && value <= max)) return value;
      const [rule, used] = value < min ? ['at least', min] : ['at most', max];
      warn(`is ${text}, expected ${rule} ${used}; ${used} is used`);
      return used;
    },
  };
}

/** Reads `true` or `false`. */
export const strictBoolean: Reader<boolean> = {
  type: 'true/false',
  read(text) {
    const value = text.toLowerCase();
    if (value === 'true' || value === 'false') return value === 'true';
    throw invalidValue(text, 'true or false');
  },
};

/** Reads a boolean like `Boolean.parseBoolean`: everything except `true` is false. */
export const lenientBoolean: Reader<boolean> = {
  type: 'true/false',
  read(text, warn) {
    const value = text.toLowerCase();
    if (value !== 'true' && value !== 'false') {
      warn(`is ${quoteValue(text)}, which means false; use true or false`);
    }
    return value === 'true';
  },
};

/** Reads a key that Java compares only with `no`: everything else means yes. */
export const yesUnlessNo: Reader<boolean> = {
  type: 'yes/no',
  read(text, warn) {
    if (text !== 'no' && text !== 'yes') {
      warn(`is ${quoteValue(text)}, which means yes; use yes or no`);
    }
    return text !== 'no';
  },
};

/** Reads a key that Java compares only with `yes`: everything else means no. */
export const noUnlessYes: Reader<boolean> = {
  type: 'yes/no',
  read(text, warn) {
    if (text !== 'no' && text !== 'yes') {
      warn(`is ${quoteValue(text)}, which means no; use yes or no`);
    }
    return text === 'yes';
  },
};

/** Accepts every text. */
export const text: Reader<string> = {
  type: 'text',
  read: (value) => value,
};

/** Accepts the path of a file or directory, which is not checked. */
export const path: Reader<string> = {
  type: 'path',
  read(value) {
    if (value !== '') return value;
    throw invalidValue(value, 'a path; remove the key if there is none');
  },
};

/** Reads one of several words, ignoring case. The keys of `values` are in lower case. */
export function oneOf<Value>(values: Readonly<Record<string, Value>>): Reader<Value> {
  const words = Object.keys(values).map((word) => (word === '' ? '(empty)' : word));
  return {
    type: words.join(', '),
    read(written) {
      const word = written.toLowerCase();
      const value = Object.hasOwn(values, word) ? values[word] : undefined;
      if (value !== undefined) return value;
      throw invalidValue(written, `one of ${words.join(', ')}`);
    },
  };
}

const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/**
 * Reads hours, or a number with one of the units `ms`, `s`, `m`, `h`, `d`. The value is in ms, and
 * does not overflow above 596 hours as in ZooKeeper 3.10.
 */
export const hoursOrDuration: Reader<number> = {
  type: 'hours, or a unit: ms, s, m, h, d',
  read(interval) {
    const match = /^([+-]?\d+)(ms|s|m|h|d)?$/.exec(interval.toLowerCase());
    const count = Number(match?.[1] ?? Number.NaN);
    if (Math.abs(count) <= int32Max) return count * (unitMs[match?.[2] ?? 'h'] ?? 0);
    throw invalidValue(interval, 'a number of hours, or a number followed by ms, s, m, h or d');
  },
};

/** Reads a number with a unit, between two limits of that form. The value is in ms. */
export function duration(min: string, max: string): Reader<number> {
  const parse = (written: string): number => {
    const [, count, unit = ''] = /^(\d+)(ms|s|m|h|d)$/.exec(written.toLowerCase()) ?? [];
    return Number(count) * (unitMs[unit] ?? 0);
  };
  return {
    type: 'a number with ms, s, m, h or d',
    read(written) {
      const value = parse(written);
      if (value >= parse(min) && value <= parse(max)) return value;
      throw invalidValue(written, `a number followed by ms, s, m, h or d, from ${min} to ${max}`);
    },
  };
}

/** Makes a reader accept a word, which stands for null. */
export function orWord<Value>(word: string, reader: Reader<Value>): Reader<Value | null> {
  return {
    type: `${reader.type}; ${word}`,
    read(written, warn) {
      try {
        return written.toLowerCase() === word ? null : reader.read(written, warn);
      } catch (error) {
        throw error instanceof ValueError ? new ValueError(`${error.message}, or ${word}`) : error;
      }
    },
  };
}

/** Reads a size such as `512M` or `4Gi`, in bytes. `auto` is null, and `off` is Infinity. */
export const memoryLimit: Reader<number | null> = {
  type: 'a number with M or G; auto; off',
  read(written) {
    const value = written.toLowerCase();
    if (value === 'auto') return null;
    if (value === 'off') return Infinity;
    const [, count, unit] = /^(\d+(?:\.\d+)?) ?([mg])i?b?$/.exec(value) ?? [];
    const megabytes = Number(count) * (unit === 'g' ? 1024 : 1);
    if (megabytes >= 128) return Math.floor(megabytes) * 2 ** 20;
    throw invalidValue(written, 'auto, off, or a size of at least 128M, such as 512M or 4G');
  },
};
