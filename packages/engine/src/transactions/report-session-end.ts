import type { SessionTable } from '../sessions/session-table.ts';
import { int32At, zxidIn } from './transaction-bytes.ts';

/** Reports a committed closeSession to the observer of sessions. Call it before it is applied. */
export function reportSessionEnd(sessions: SessionTable, bytes: Uint8Array, start: number): void {
  const session = sessions.get(int32At(bytes, start), int32At(bytes, start + 4));
  if (session === undefined) return;
  const timeMs = int32At(bytes, start + 20) * 2 ** 32 + (int32At(bytes, start + 24) >>> 0);
  const zxid = zxidIn(bytes, start);
  sessions.observer?.onEnding(session, int32At(bytes, start + 8), { zxid, timeMs });
}
