/**
 * The file that tells a new machine the user of an adopted ensemble, who owns its backup folder.
 */

import { parseFields } from '@meerkat/engine';
import { sideFormat, unknownFormatText } from '@meerkat/protocol';
import { fileLimits } from '@meerkat/protocol/node';
import { readNamedText } from '../base/read-text.ts';
import { nameOf } from '../machine/service-user.ts';
import type { Account } from '../machine/unit-properties.ts';
import { InitError } from './init-error.ts';

/** Its name in a member's directory. Without it, the user is `zookeeper`. */
export const accountName = 'service.json';

/** A unit may have ids, but a new machine needs names to create the user. */
export function formatAccount(account: Account): string {
  const user = nameOf('passwd', account.user) ?? account.user;
  const group = nameOf('group', account.group) ?? account.group;
  return `${JSON.stringify({ format: sideFormat, user, group })}\n`;
}

/** @throws InitError */
export function readAccount(path: string): Account {
  const {
    format,
    user,
    group = '',
  } = parseFields(readNamedText(path, fileLimits.valueBytesMax)) ?? {};
  const problem = unknownFormatText(format);
  if (problem !== null) throw new InitError(`${path} ${problem}. Upgrade Meerkat`);
  if (isName(user) && (group === '' || isName(group))) return { user, group };
  throw new InitError(
    `Cannot read ${path}: it has no valid names, expected {"user":"kafka","group":"kafka"}`,
  );
}

/** Such a name needs no escapes in a unit. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && /^\w[\w.@-]*$/.test(value);
}
