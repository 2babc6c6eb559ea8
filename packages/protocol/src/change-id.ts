import { asZxid, formatZxid, type Zxid } from './base/ids.ts';

/**
 * Names a change: all transactions of its sessions in a range of zxids that includes both ends. A
 * session writes nothing else while it writes a change. The text is `0x5..0x9@0x1000a2f`, and a run
 * that was resumed adds its further sessions after commas.
 */
export interface ChangeId {
  readonly firstZxid: Zxid;
  readonly lastZxid: Zxid;
  /** In hexadecimal. Absent for the transactions of all sessions. */
  readonly sessions?: readonly string[] | undefined;
}

/** Matches the text of a change. */
export const changeIdPattern: RegExp =
  /^(0[xX][\da-fA-F]+)(?:\.\.(0[xX][\da-fA-F]+))?(?:@(0x[\da-f]{1,16}(?:,0x[\da-f]{1,16})*))?$/;

/** Returns the text of a change. */
export function formatChangeId({ firstZxid, lastZxid, sessions }: ChangeId): string {
  const range = [...new Set([firstZxid, lastZxid])].map(formatZxid).join('..');
  return sessions === undefined ? range : `${range}@${sessions.join()}`;
}

/** Returns the id of a change whose ends are its own. A single transaction needs no session. */
export function changeIdBetween(
  firstZxid: Zxid,
  lastZxid: Zxid,
  sessions: readonly string[],
): ChangeId {
  return firstZxid === lastZxid ? { firstZxid, lastZxid } : { firstZxid, lastZxid, sessions };
}

/** Returns the change that a text names; null if the text is invalid. */
export function parseChangeId(text: string): ChangeId | null {
  const [, from, to = from, sessions] = changeIdPattern.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  if (!(first > 0 && first <= last && Number.isSafeInteger(last))) return null;
  const range = { firstZxid: asZxid(first), lastZxid: asZxid(last) };
  if (sessions === undefined) return range;
  return { ...range, sessions: sessions.split(',').map((id) => formatSession(BigInt(id))) };
}

/** Returns a session id as the transactions of a log have it. */
export function formatSession(id: bigint): string {
  return `0x${BigInt.asUintN(64, id).toString(16)}`;
}
