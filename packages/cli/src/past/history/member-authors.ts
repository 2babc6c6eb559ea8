import { statSync } from 'node:fs';
import { ChangesPage } from '@meerkat/api';
import type { Author, Authors } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { AdminClient } from '../../admin/admin-client.ts';
import { Target } from '../../lookup/target.ts';
import { readConfigurationInForce } from '../../machine/configuration-in-force.ts';
import { adminAddressOf } from '../../machine/own-address.ts';

/** Finds the client behind a transaction, or at least the leader that may know it. */
export type AuthorLookup = Pick<Authors, 'find' | 'leaderAt'>;

/**
 * Completes the authors in a member's files, which has only those of its own time as leader. If
 * `place` is the zoo.cfg of a running member, its admin server asks the others.
 */
export function withMemberAuthors(own: Authors, place: string | undefined): AuthorLookup {
  if (!place || statSync(place, { throwIfNoEntry: false })?.isFile() !== true) return own;
  const { admin, replica } = readConfigurationInForce(place).config;
  if (replica.ensemble === null || admin.enabled === false) return own;
  let isAnswering = true;
  const ask = async (zxid: string, session: string): Promise<Author | null> => {
    const connection = new Target({}, { memberFile: place });
    const urls = connection.origins(adminAddressOf(admin));
    const client = new AdminClient({ urls, tls: connection.tls, auth: connection.auth });
    const query = { from: zxid, to: zxid, session, limit: 1 };
    const [change] = (await client.get('/changes', ChangesPage, query)).changes;
    if (change === undefined || (change.address === null && change.users.length === 0)) return null;
    return { address: change.address, ids: change.users };
  };
  return {
    leaderAt: (zxid) => own.leaderAt(zxid),
    async find(zxid, session) {
      const noted = await own.find(zxid, session);
      if (noted !== null || !isAnswering) return noted;
      // These commands also work while the member is down. They then name the leader of the time.
      return await ask(formatZxid(zxid), session).catch(() => {
        isAnswering = false;
        return null;
      });
    },
  };
}
