/**
 * Actions as text for a link: base64url of a JSON array with a row for each action. A row has the
 * time since the previous action, the type, and the fields in the order of `layouts`.
 */
import type { Action, TimedAction } from '../recording/actions.ts';
import { limits } from '../recording/limits.ts';

/** Encodes actions that are sorted by time. */
export function encodeActions(actions: readonly TimedAction[]): string {
  const rows = actions.map(({ timeMs, action }, index) => {
    const fields: Record<string, unknown> = { ...action };
    const values = Object.keys(layouts[action.type]).map((name) => fields[name]);
    const used = values.slice(0, values.findLastIndex((value) => value !== undefined) + 1);
    return [timeMs - (actions[index - 1]?.timeMs ?? 0), action.type, ...used];
  });
  const bytes = new TextEncoder().encode(JSON.stringify(rows));
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** Decodes text from an untrusted source. Returns null unless all actions are valid. */
export function decodeActions(text: string): TimedAction[] | null {
  const rows = parse(text);
  if (!isList(rows)) return null;
  const actions: TimedAction[] = [];
  for (const row of rows) {
    const [afterMs, type, ...values] = isList(row) ? row : [];
    const action = decodeAction(type, values);
    if (action === null || !isWhole(0, limits.durationMsMax)(afterMs)) return null;
    actions.push({ timeMs: (actions.at(-1)?.timeMs ?? 0) + Number(afterMs), action });
  }
  return actions;
}

/** Returns a check for whole numbers from `min` to `max`. */
export function isWhole(min: number, max: number): Check {
  return (value) =>
    typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max;
}

function parse(text: string): unknown {
  try {
    const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
    return JSON.parse(
      new TextDecoder().decode(Uint8Array.from(binary, (char) => char.charCodeAt(0))),
    );
  } catch {
    return null;
  }
}

function decodeAction(type: unknown, values: readonly unknown[]): Action | null {
  const layout = Object.entries<Record<string, Check>>(layouts).find(
    ([name]) => name === type,
  )?.[1];
  if (layout === undefined) return null;
  const action: Record<string, unknown> = { type };
  for (const [index, [name, isValid]] of Object.entries(layout).entries()) {
    const value = values[index] ?? null;
    if (!isValid(value)) return null;
    if (value !== null) action[name] = value;
  }
  return action as Action;
}

type Check = (value: unknown) => boolean;

/** The compiler demands a check for every field of every action. */
type Layouts = { [Each in Action as Each['type']]: Record<Exclude<keyof Each, 'type'>, Check> };

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const isText: Check = (value) => typeof value === 'string';
const isFlag: Check = (value) => typeof value === 'boolean';
const isSide: Check = (value) => isList(value) && value.every(isText);
const optional =
  (isValid: Check): Check =>
  (value) =>
    value === null || isValid(value);
const ofNode = { node: isText };
const ofLink = { a: isText, b: isText };

const layouts: Layouts = {
  start: ofNode,
  kill: ofNode,
  powerCut: ofNode,
  pause: ofNode,
  resume: ofNode,
  fillDisk: ofNode,
  freeDisk: ofNode,
  cut: ofLink,
  restore: ofLink,
  slow: { ...ofLink, delayMs: isWhole(0, limits.delayMsMax) },
  partition: { a: isSide, b: isSide },
  heal: {},
  addMember: { isObserver: isFlag },
  removeMember: ofNode,
  addClient: {
    ...ofNode,
    program: isText,
    member: optional(isWhole(1, limits.membersMax)),
    isPinned: optional(isFlag),
    argument: optional(isText),
    sessionTimeoutMs: optional(isWhole(1000, limits.durationMsMax)),
  },
  input: { ...ofNode, line: isText },
  write: { ...ofNode, path: isText, count: isWhole(1, limits.writesMax) },
};
