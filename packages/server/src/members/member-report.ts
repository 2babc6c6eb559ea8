import type { MemberState } from '@meerkat/api';

/** The statement of a member about itself. */
export interface MemberReport {
  readonly state: MemberState;
  /** As in `srvr`. */
  readonly version: string | null;
  readonly zxid: number | null;
  /** Its numbers by their names in `mntr`, without `zk_`. */
  readonly figures: ReadonlyMap<string, number>;
  /** The texts of `WordContext.notes`. */
  readonly texts?: ReadonlyMap<string, string>;
}

/** The report of a member that has told nothing but its state. */
export function bareReport(state: MemberState): MemberReport {
  return { state, version: null, zxid: null, figures: new Map() };
}

/** Reads the answer to `srvr`. A member with any other answer counts as unreachable. */
export function parseSrvr(text: string): MemberReport {
  if (text.includes(notServing)) return bareReport('looking');
  const line = (pattern: string) => new RegExp(`^${pattern}`, 'm').exec(text)?.[1];
  return reportOf(line('Mode: (.*)'), line('Zookeeper version: (.*)'), line('Zxid: (0x\\w+)'), [
    ['avg_latency', line('Latency min/avg/max: \\d+/([\\d.]+)')],
    ['packets_received', line('Received: (\\d+)')],
    ['num_alive_connections', line('Connections: (\\d+)')],
    ['outstanding_requests', line('Outstanding: (\\d+)')],
    ['znode_count', line('Node count: (\\d+)')],
  ]);
}

/** Reads the numbers in the answer to `mntr`. */
export function parseMntr(text: string): Map<string, number> {
  return figuresOf(
    [...text.matchAll(/^zk_(\w+)\t(.+)$/gm)].map(([, name = '', value]) => [name, value]),
  );
}

/** Reads the answers to `srvr`, `mntr` and `notes` in one text. */
export function parseReport(text: string): MemberReport {
  const report = parseSrvr(text);
  const texts = [...text.matchAll(/^text_(\w+)\t(.+)$/gm)].map(
    ([, name = '', value = '']) => [name, Buffer.from(value, 'base64').toString()] as const,
  );
  const figures = new Map([...parseMntr(text), ...report.figures]);
  return { ...report, figures, texts: new Map(texts) };
}

/** Reads the HTTP responses to the commands `server_stats` and `monitor`. */
export function parseCommands(serverStats: string, monitor: string): MemberReport {
  const { error, version, server_stats } = bodyOf(serverStats);
  if (typeof error === 'string' && error.includes(notServing)) return bareReport('looking');
  const { server_state, last_processed_zxid } = fieldsOf(server_stats);
  return reportOf(server_state, version, last_processed_zxid, Object.entries(bodyOf(monitor)));
}

type Entries = readonly (readonly [string, unknown])[];

function reportOf(mode: unknown, version: unknown, zxid: unknown, entries: Entries): MemberReport {
  const state = modes.find((known) => known === mode);
  const last = numberOf(zxid);
  if (state === undefined || !Number.isSafeInteger(last)) return bareReport('unreachable');
  const release = typeof version === 'string' ? /^[\w.-]{1,100}/.exec(version)?.[0] : undefined;
  return { state, version: release ?? null, zxid: last, figures: figuresOf(entries) };
}

function figuresOf(entries: Entries): Map<string, number> {
  const numbers = entries.map(([name, value]) => [name, numberOf(value)] as const);
  return new Map(numbers.filter(([, value]) => Number.isFinite(value)));
}

function numberOf(value: unknown): number {
  return typeof value === 'string' || typeof value === 'number' ? Number(value) : Number.NaN;
}

function bodyOf(response: string): Record<string, unknown> {
  try {
    return fieldsOf(JSON.parse(response.slice(response.indexOf('\r\n\r\n'))));
  } catch {
    return {};
  }
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' ? { ...value } : {};
}

const modes = ['standalone', 'leader', 'follower', 'observer', 'read-only'] as const;
const notServing = 'not currently serving requests';
