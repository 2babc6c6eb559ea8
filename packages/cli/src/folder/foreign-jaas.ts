/** Checks a JAAS file of another account before root copies it, and so begins to trust it. */
import { isAbsolute } from 'node:path';
import { plainBytes } from '@meerkat/protocol/node';
import { parseJaas } from '@meerkat/security/sasl';
import { canRead } from '../machine/file-owner.ts';
import type { User } from '../machine/service-user.ts';
import { InitError } from './init-error.ts';

/** @throws InitError when the copy would reach variables or credentials that the owner cannot */
export function requireCopyableJaas(path: string, bytes: Uint8Array, owner: User): void {
  const refuse = (what: string): never => {
    throw new InitError(
      `Cannot adopt the ensemble: the user ${owner.uid} can change ${path}, which names ${what}. Check it, copy it and the client.properties to a directory of root, and name that copy with --client-configuration`,
    );
  };
  const text = plainBytes(Buffer.from(bytes)).toString();
  const sections = parseJaas(text, (name) => refuse(`the variable ${name}`));
  for (const { options } of [...sections.values()].flat()) {
    for (const key of ['keyTab', 'ticketCache']) {
      const file = options.get(key)?.replace(/^file:/i, '');
      if (file === undefined) continue;
      if (!isAbsolute(file)) refuse(`the ${key} ${file} without an absolute path`);
      if (!canRead(owner, file)) refuse(`the ${key} ${file} that this user cannot read`);
    }
  }
}
