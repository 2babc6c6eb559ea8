/**
 * Stores the settings of members so that every client can walk the tree, but learns no secret.
 *
 * The data of a znode has only the settings that are known to be harmless. If there are others, the
 * whole text is in a digest entry of the ACL, in the place of the password's hash. That is the only
 * part of a readable znode that both ZooKeeper and Meerkat hide from clients without ADMIN.
 */
import {
  type AclEntry,
  InvalidAclError,
  type MultiOperation,
  NoNodeError,
  readAcl,
  type ZooKeeper,
} from '@meerkat/client';
import { parseFields } from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import { isPublicSetting } from '../../configuration/secret-keys.ts';
import { formerSettingsPath, settingsPath } from '../../members/ensemble-znodes.ts';

/** Returns the `zoo.cfg.revision` of a member; '' if it has none. Needs a superuser. */
export async function readMemberSettings(zk: ZooKeeper, id: number): Promise<string> {
  for (const path of settingsPaths(id)) {
    try {
      const [{ data }, { acl }] = await Promise.all([zk.getData(path), zk.getAcl(path)]);
      const text = settingsTextOf(data, acl);
      if (text !== '') return text;
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
    }
  }
  return '';
}

/** The znodes that may have the settings of a member. The first one with a text counts. */
export function settingsPaths(id: number): string[] {
  return [formerSettingsPath(id), settingsPath(id)];
}

/** Returns the text in one of those znodes. @param ids those of its ACL, not masked */
export function settingsTextOf(data: Uint8Array | null, ids: readonly Id[]): string {
  const entry = ids.find(({ scheme, id }) => scheme === 'digest' && id.startsWith(idPrefix));
  if (entry === undefined) return Buffer.from(data ?? []).toString();
  return Buffer.from(entry.id.slice(idPrefix.length), 'base64').toString();
}

/**
 * Replaces the znodes of a member by a new one, since a multi cannot set an ACL.
 *
 * @param conditions checks that must hold for the write
 */
export async function writeMemberSettings(
  zk: ZooKeeper,
  id: number,
  text: string,
  conditions: readonly MultiOperation[] = [],
): Promise<void> {
  const before = [...conditions];
  for (const path of settingsPaths(id)) {
    if ((await zk.exists(path)) !== null) before.push({ op: 'delete', path });
  }
  const data = publicPart(text);
  const write = (...entries: AclEntry[]): Promise<unknown> =>
    zk.multi([
      ...before,
      { op: 'create', path: settingsPath(id), data, acl: [...readAcl, ...entries] },
    ]);
  const whole = { scheme: 'digest', id: idPrefix + Buffer.from(text).toString('base64'), perms: 0 };
  await (data === text ? write() : write(whole)).catch((error: unknown) => {
    // The ensemble has turned the scheme digest off.
    if (error instanceof InvalidAclError) return write();
    throw error;
  });
}

/** Even the name of an unknown key is left out: it may be a password on a line of its own. */
function publicPart(text: string): string {
  const { format, revision, values, replaced } = parseFields(text) ?? {};
  const isPublic = (key: unknown, value: unknown): boolean =>
    isPublicSetting(String(key), String(value));
  const fields = {
    format,
    revision,
    values: Object.fromEntries(Object.entries(values ?? {}).filter((each) => isPublic(...each))),
    replaced: Array.isArray(replaced)
      ? replaced.filter((each: unknown[] | null) => isPublic(each?.[1], each?.[2]))
      : [],
  };
  if (`${JSON.stringify(fields)}\n` === text) return text;
  return `${JSON.stringify({ ...fields, isPartial: true })}\n`;
}

const idPrefix = 'settings:';
