import { findKey, withoutPrefix } from './key-table.ts';
import { isMembershipKey } from './membership.ts';
import type { PropertiesFile } from './properties-file.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { javaTrim } from './values/java-trim.ts';

/** Whether a key of zoo.cfg has a password, or the hash of one. */
export function isSecretKey(key: string): boolean {
  return /(password|superDigest|secret|token)$/i.test(key);
}

/** Whether every client may know a setting. The keys of plug-ins can have anything. */
export function isPublicSetting(key: string, value = ''): boolean {
  // A stray backslash makes the next line a part of the value, and a URL can have credentials.
  return (
    findKey(key)?.name === withoutPrefix(key) &&
    !isSecretKey(key) &&
    !/[=@]|password|superDigest/i.test(value)
  );
}

/**
 * Refuses a setting whose value has swallowed the line of a password. That password has no effect,
 * and refusals, warnings and the names of files would show it.
 *
 * @throws ConfigurationError
 */
export function checkSwallowedSecrets({ path, properties }: PropertiesFile): void {
  const inUse = new Map(properties.map((property) => [javaTrim(property.key), property]));
  for (const [key, { value, line }] of inUse) {
    const isRead = isMembershipKey(key) || findKey(key)?.name === withoutPrefix(key);
    if (!isRead || isSecretKey(key) || !/\.(\w*password|superDigest)\s*=/i.test(value)) continue;
    throw new ConfigurationError(
      { file: path, line },
      `Cannot start: the value of ${key} contains the setting of a password; a backslash at the end joins the next line to it, so remove that, and give each setting its own line`,
    );
  }
}
