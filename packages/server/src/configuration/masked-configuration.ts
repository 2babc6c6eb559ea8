import type { Property } from '@meerkat/engine';
import { findKey } from './key-table.ts';
import { isMembershipKey } from './membership.ts';
import { shownKey } from './misread-keys.ts';

/**
 * Returns the lines of a zoo.cfg with `***` for secrets. Comments and unknown keys are left out,
 * because they can be old or misspelt passwords.
 */
export function maskedConfiguration(properties: readonly Property[]): string {
  const lines = properties.map(({ key, value }) => {
    const known = findKey(key);
    if (known === null && !isMembershipKey(key)) return '';
    const line = `${key}=${value}`;
    const hasUnknownMeaning = known?.name.endsWith('*') === true && known.support !== 'supported';
    // The value is searched too: a stray backslash makes the next line a part of it.
    return hasUnknownMeaning || /password|superDigest/i.test(line)
      ? `${shownKey(key)}=***\n`
      : `${line}\n`;
  });
  return lines.join('');
}
