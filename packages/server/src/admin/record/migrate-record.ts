import { setTimeout as delay } from 'node:timers/promises';
import { readAcl, type ZooKeeper } from '@meerkat/client';
import { recordPath } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import {
  formerSettingsPath,
  isClosedAcl,
  memberOfFormerPath,
} from '../../members/ensemble-znodes.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import { runSession } from '../writes/write-sessions.ts';
import { writeMemberSettings } from './settings-znodes.ts';

/**
 * Makes a record that 0.5.0 has written readable. These are ordinary writes, so they also hold for
 * members that run ZooKeeper. Several members may try at once. Never rejects.
 */
export async function migrateRecord(admin: Admin): Promise<void> {
  try {
    await runSession(admin, null, null, async (zk) => {
      await zk.sync(recordPath);
      // One znode that cannot be moved must not keep the others private.
      const ids = (await zk.getChildren(recordPath)).flatMap(
        (name) => memberOfFormerPath(`${recordPath}/${name}`) ?? [],
      );
      const moves = await Promise.allSettled(ids.map((id) => moveSettings(zk, id)));
      if (isClosedAcl((await zk.getAcl(recordPath)).acl)) await zk.setAcl(recordPath, readAcl);
      for (const move of moves) if (move.status === 'rejected') throw move.reason;
    });
  } catch (error) {
    admin.log.warn(
      `Cannot make ${recordPath} readable for all clients. The server tries again. Until then, a walk of the whole tree must skip that znode`,
      {
        reason: errorText(error),
      },
    );
    await delay(adminLimits.recordRetryMs);
  }
}

async function moveSettings(zk: ZooKeeper, id: number): Promise<void> {
  const path = formerSettingsPath(id);
  try {
    // A set-up creates the znode empty, and then writes it.
    if ((await zk.exists(path))?.dataLength === 0) await delay(adminLimits.recordWriteMs);
    const { data, stat } = await zk.getData(path);
    const [text, version] = [Buffer.from(data ?? []).toString(), stat.version];
    if (text === '') await zk.delete(path, { version });
    else await writeMemberSettings(zk, id, text, [{ op: 'check', path, version }]);
  } catch (error) {
    // Unless another member was faster.
    if ((await zk.exists(path)) !== null) throw error;
  }
}
