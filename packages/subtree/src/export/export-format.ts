/**
 * The format of exports: JSON lines. Paths are relative to the exported root, and parents come
 * before their children. Fields with default values are left out.
 *
 * ```
 * {"export":2,"root":"/app"}
 * {"path":"/","data":"","counter":7,"kind":"container","readers":["x509:CN=billing"]}
 * {"path":"/lease","data":"","kind":"ttl","ttlMs":60000}
 * {"path":"/key","data":"AAE=","encoding":"base64","acl":[{"scheme":…,"id":…,"permissions":…}]}
 * {"end":{"znodes":3,"ephemerals":0,"unreadable":0,"changed":"/key"}}
 * ```
 *
 * A text with the first line needs the last one, so that a truncated export is noticed. The
 * number of znodes in it, if there is one, must be that of the lines between the two.
 *
 * Format 1 has no counters, kinds and readers, and neither need the lines of a text without a first
 * line. A counter is then above every sequence number among the children.
 */
import type { AclEntry } from '@meerkat/api';
import { decodeData, encodeData } from '@meerkat/api/transfer';
import { parsePerms } from '@meerkat/client/browser';
import {
  checkStringPath,
  formatPerms,
  openAclUnsafe,
  PathMap,
  PathSet,
  Perms,
  parentOf,
} from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { ExportedZnode, ExportGaps } from '../plan/plan-import.ts';

/** The numbers of exported znodes, of skipped ephemerals, and of skipped subtrees. */
export interface ExportCounts extends ExportGaps {
  znodes: number;
  ephemerals: number;
}

/** Returns the counts before the first znode. */
export function noCounts(): ExportCounts {
  return { znodes: 0, ephemerals: 0, unreadable: 0 };
}

/** A text is no valid export. */
export class ExportFormatError extends Error {
  override readonly name = 'ExportFormatError';

  constructor(line: number, problem: string) {
    super(`Cannot read line ${line} of the export: ${problem}`);
  }
}

/** Returns the first line. @param hasKinds false if the server has not shown them */
export function formatHeader(root: string, hasKinds = true): string {
  const kinds = hasKinds ? undefined : false;
  return `${JSON.stringify({ export: formatVersion, root, kinds })}\n`;
}

/** Returns the line of a znode. */
export function formatZnode(znode: ExportedZnode): string {
  const { path, acl, kind, ttlMs, createCounter, readers } = znode;
  const { data, encoding } = encodeData(znode.data);
  const isOpen = acl.every(({ perms, id }) => id.scheme === 'world' && perms === Perms.all);
  const line = {
    path,
    data,
    encoding: encoding === 'utf8' ? undefined : encoding,
    acl: isOpen
      ? undefined
      : acl.map(({ perms, id }) => ({ ...id, permissions: formatPerms(perms) })),
    counter: createCounter === 0 ? undefined : createCounter,
    kind: kind === 'persistent' ? undefined : kind,
    ttlMs: ttlMs ?? undefined,
    readers,
  };
  return `${JSON.stringify(line)}\n`;
}

/** Returns the last line. */
export function formatEnd(counts: ExportCounts): string {
  return `${JSON.stringify({ end: counts })}\n`;
}

/**
 * Yields the znodes of an export, and returns what it lacks. Empty lines are ignored.
 *
 * @throws ExportFormatError, perhaps only after the last znode
 */
export function* parseExport(
  text: string,
  znodesMax: number = Infinity,
): Generator<ExportedZnode, ExportGaps> {
  const paths = new PathSet();
  const gaps: ExportGaps = { unreadable: 0 };
  let header: Record<string, unknown> | null = null;
  let inferredCounters: PathMap<number> | null = null;
  let sizeAtHeader = 0;
  let number = 0;
  for (const line of linesOf(text)) {
    number++;
    if (line === '') continue;
    const fields = parseObject(line);
    if (fields === null) throw new ExportFormatError(number, 'it is not a JSON object of a znode');
    if ('error' in fields) throw new ExportFormatError(number, 'the export has failed there');
    if ('export' in fields && fields.export !== 1 && fields.export !== formatVersion)
      throw new ExportFormatError(number, `the version of the format is not 1 or ${formatVersion}`);
    if ('export' in fields || 'end' in fields) {
      if (header !== null) checkCount(fields.end, paths.size - sizeAtHeader, number);
      addGaps(gaps, fields.end, number);
      header = 'export' in fields ? fields : null;
      sizeAtHeader = paths.size;
      continue;
    }
    const znode = znodeOf(fields);
    if (typeof znode === 'string') throw new ExportFormatError(number, znode);
    if (paths.size === paths.add(znode.path).size)
      throw new ExportFormatError(number, 'its path is repeated');
    if (paths.size > znodesMax)
      throw new ExportFormatError(number, `the export has over ${znodesMax} znodes`);
    if (header?.export === formatVersion || 'counter' in fields || 'kind' in fields) {
      yield header?.kinds === false && !('kind' in fields) ? { ...znode, unknown: 'kind' } : znode;
      continue;
    }
    inferredCounters ??= countersFromNames(text);
    const createCounter = inferredCounters.get(znode.path) ?? 0;
    yield { ...znode, createCounter, unknown: 'kindAndCounter' };
  }
  if (header !== null)
    throw new ExportFormatError(number + 1, 'the export is truncated before "end"');
  return gaps;
}

/** Yields the lines of a text without the white space around them, one at a time. */
function* linesOf(text: string): Generator<string> {
  for (let start = 0; start < text.length;) {
    const end = text.indexOf('\n', start) + 1 || text.length;
    yield text.slice(start, end).trim();
    start = end;
  }
}

/**
 * Returns for each parent the number after the highest one in the names of its children. Ten digits
 * without a leading zero are far more likely a Unix time, which would use up most of the counter.
 */
function countersFromNames(text: string): PathMap<number> {
  const counters = new PathMap<number>();
  for (const line of linesOf(text)) {
    const { path } = (/\d{10}"/.test(line) && parseObject(line)) || {};
    if (typeof path !== 'string' || !/^0\d{9}$/.test(path.slice(-10))) continue;
    const [parent, counter] = [parentOf(path), Number(path.slice(-10)) + 1];
    if (counter > (counters.get(parent) ?? 0)) counters.set(parent, counter);
  }
  return counters;
}

function addGaps(gaps: ExportGaps, end: unknown, line: number): void {
  const { unreadable, changed } = isObject(end) ? end : {};
  if (typeof unreadable === 'number') gaps.unreadable += unreadable;
  if (changed === undefined) return;
  if (!isPath(changed)) throw new ExportFormatError(line, '"changed" is not a valid path');
  gaps.changed ??= changed;
}

/** Whether so much of a line is outside of its strings that parsing it could fill the memory. */
function hasMuchStructure(line: string): boolean {
  if (line.length <= subtreeLimits.lineStructureMax) return false;
  let [count, isInString] = [0, false];
  for (let at = 0; at < line.length && count <= subtreeLimits.lineStructureMax; at++) {
    if (!isInString) count++;
    if (line[at] === '"') isInString = !isInString;
    else if (isInString && line[at] === '\\') at++;
  }
  return count > subtreeLimits.lineStructureMax;
}

const formatVersion = 2;
const counterMax = 2 ** 31 - 1;
const ttlMsMax = 2 ** 40 - 1;

function checkCount(end: unknown, found: number, line: number): void {
  if (!isObject(end) || typeof end.znodes !== 'number' || end.znodes === found) return;
  throw new ExportFormatError(
    line,
    `"znodes" is ${end.znodes}, but the export has ${found}. ` +
      'If lines were added or removed on purpose, correct the number or remove the field',
  );
}

function parseObject(line: string): Record<string, unknown> | null {
  if (hasMuchStructure(line)) return null;
  try {
    const value: unknown = JSON.parse(line);
    return isObject(value) ? value : null;
  } catch {
    return null;
  }
}

/** Returns the znode, or the problem. An unknown field is one: it may be a misspelled ACL. */
function znodeOf(fields: Record<string, unknown>): ExportedZnode | string {
  const { path, data = null, encoding = 'utf8', acl, readers } = fields;
  const { counter = 0, kind = 'persistent', ttlMs = null } = fields;
  if (Object.keys(fields).some((name) => !fieldNames.includes(name)))
    return `it has fields besides ${fieldNames.join(', ')}`;
  if (!isPath(path)) return '"path" is not a valid path';
  if (typeof data !== 'string' && data !== null) return '"data" is neither a string nor null';
  if (encoding !== 'utf8' && encoding !== 'base64') return '"encoding" is neither utf8 nor base64';
  if (acl !== undefined && !isAcl(acl)) {
    return '"acl" is not a list of objects with scheme, id and permissions';
  }
  if (!isInteger(counter, 0, counterMax)) return `"counter" is no integer from 0 to ${counterMax}`;
  if (kind !== 'persistent' && kind !== 'container' && kind !== 'ttl')
    return '"kind" is not persistent, container or ttl';
  if (ttlMs !== null && !isInteger(ttlMs, 1, ttlMsMax))
    return `"ttlMs" is no integer from 1 to ${ttlMsMax}`;
  if ((kind === 'ttl') !== (ttlMs !== null)) return 'the kind ttl and "ttlMs" need each other';
  if (readers !== undefined && !isTexts(readers)) return '"readers" is not a list of strings';
  const bytes = decodeData({ data, encoding });
  if (bytes === undefined) return '"data" is not valid base64';
  const entries = acl?.map(({ scheme, id, permissions }) => {
    return { perms: parsePerms(permissions), id: { scheme, id } };
  });
  return {
    path,
    data: bytes,
    acl: entries ?? openAclUnsafe,
    kind,
    ttlMs,
    createCounter: counter,
    readers,
  };
}

const fieldNames = ['path', 'data', 'encoding', 'acl', 'counter', 'kind', 'ttlMs', 'readers'];

function isPath(value: unknown): value is string {
  return typeof value === 'string' && checkStringPath(value) === 0;
}

function isInteger(value: unknown, min: number, max: number): value is number {
  return Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

function isAcl(value: unknown): value is AclEntry[] {
  return Array.isArray(value) && value.length > 0 && value.every(isAclEntry);
}

function isAclEntry(value: unknown): value is AclEntry {
  return (
    isObject(value) &&
    Object.keys(value).length === 3 &&
    typeof value.scheme === 'string' &&
    typeof value.id === 'string' &&
    typeof value.permissions === 'string' &&
    /^[cdrwa]{0,5}$/.test(value.permissions)
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
