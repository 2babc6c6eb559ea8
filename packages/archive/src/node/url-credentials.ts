/** Returns an address for a message, with `***` in place of a user and a password. */
export function withoutCredentials(address: string): string {
  return address.replace(/^(\w+:\/\/)?.*@/s, '$1***@');
}
