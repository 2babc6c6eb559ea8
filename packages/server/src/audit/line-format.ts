import { userName } from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import { sideFormat } from '@meerkat/protocol';
import type { AuditConfig } from '../configuration/settings/audit-config.ts';

/**
 * The syntax of a line: `begin`, `origin`, the operation and other fields, then `end`. No value can
 * contain a line end or start another field.
 */
export interface LineFormat {
  /** Whether changes have the fields that ZooKeeper does not write. */
  readonly isDetailed: boolean;
  /** Returns the start of a line with a time in ms since 1970. */
  begin(timeMs: number): string;
  /** Returns the text between the time and the value of `operation`. */
  origin(origin: Origin): string;
  /** Returns the text between the previous value and that of a field. */
  key(name: string): string;
  /** The text before and after a value that is no number. */
  readonly quote: string;
  escape(text: string): string;
  /** Returns the value of a list. */
  list(items: readonly string[]): string;
  readonly end: string;
}

/** The cause of an event. */
export interface Origin {
  readonly session: string | null;
  /** The identities of a client, its address first; or the account that runs the server. */
  readonly user: readonly Id[] | string;
}

/** Returns a field with a text or a number. */
export function field(format: LineFormat, name: string, value: string | number): string {
  return format.key(name) + (typeof value === 'number' ? value : quoted(format, value));
}

/** Returns the line of an event that is no write. */
export function eventLine(
  format: LineFormat,
  timeMs: number,
  origin: Origin,
  operation: string,
  fields: Readonly<Record<string, string | number>>,
): string {
  const rest = Object.entries(fields).map(([name, value]) => field(format, name, value));
  const start = format.begin(timeMs) + format.origin(origin);
  return start + quoted(format, operation) + rest.join('') + format.end;
}

/** Returns a text as a value. */
export function quoted(format: LineFormat, text: string): string {
  return format.quote + format.escape(text) + format.quote;
}

/** Fields as in `AuditEvent.toString`, after the prefix that ZooKeeper's logback.xml adds. */
const zooKeeperFormat: LineFormat = {
  isDetailed: false,
  begin(timeMs) {
    const time = new Date(timeMs).toISOString();
    return `${time.slice(0, 10)} ${time.slice(11, 19)},${time.slice(20, 23)}`;
  },
  origin({ session, user }) {
    let line = ' INFO audit.Slf4jAuditLogger: ';
    if (session !== null) line += `session=${session}\t`;
    if (typeof user === 'string') return `${line}user=${this.list([user])}\toperation=`;
    const names = user.map(userName).filter((name) => name.trim() !== '');
    return `${line}user=${this.list(names.reverse())}\tip=${user[0]?.id ?? ''}\toperation=`;
  },
  key: (name) => `\t${name}=`,
  quote: '',
  escape: (text) => text.replace(/[\\\p{Cc}\p{Zl}\p{Zp}\p{Bidi_C}]/gu, escapeCharacter),
  list(items) {
    return items.map((item) => this.escape(item).replaceAll(',', '\\,')).join(',');
  },
  end: '\n',
};

const jsonFormat: LineFormat = {
  isDetailed: true,
  begin: (timeMs) => `{"time":"${new Date(timeMs).toISOString()}"`,
  origin({ session, user }) {
    let line = session === null ? '' : field(this, 'session', session);
    const ids = typeof user === 'string' ? [{ scheme: '(server)', id: user }] : user;
    line += this.key('user') + this.list(ids.map((id) => `${id.scheme}:${userName(id)}`));
    if (typeof user !== 'string') line += field(this, 'ip', user[0]?.id ?? '');
    return line + this.key('operation');
  },
  key: (name) => `,"${name}":`,
  quote: '"',
  escape: (text) => zooKeeperFormat.escape(text).replaceAll('"', '\\"'),
  list(items) {
    return `[${items.map((item) => quoted(this, item)).join(',')}]`;
  },
  end: `,"format":${sideFormat}}\n`,
};

/** The formats by their value of `audit.format`. */
export const lineFormats: Readonly<Record<AuditConfig['format'], LineFormat>> = {
  zookeeper: zooKeeperFormat,
  json: jsonFormat,
};

const shortEscapes: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
};

function escapeCharacter(character: string): string {
  return shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
