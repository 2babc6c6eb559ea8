import { setTimeout as delay } from 'node:timers/promises';
import { errorText } from '@meerkat/protocol';
import { permitPath } from '../../members/ensemble-znodes.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import { runSession } from '../writes/write-sessions.ts';

/**
 * Takes this member out of the permit that it has used. Otherwise its next failure would pass for
 * that restart. Never rejects.
 *
 * @param version that of the znode, so that a later permit stays
 */
export async function endPermit(admin: Admin, version: number): Promise<void> {
  const data = JSON.stringify({ format: 1, member: null, startTimeMs: null });
  try {
    await runSession(admin, null, null, (zk) => zk.setData(permitPath, data, { version }));
  } catch (error) {
    if (error instanceof ApiError && error.code === 'BADVERSION') return;
    admin.log.warn('Cannot end the used restart permit. The server tries again', {
      reason: errorText(error),
    });
    await delay(adminLimits.recordRetryMs);
  }
}
