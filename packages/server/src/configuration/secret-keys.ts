import { findKey, withoutPrefix } from './key-table.ts';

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
