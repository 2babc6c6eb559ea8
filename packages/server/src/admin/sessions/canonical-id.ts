/** Returns a hexadecimal id in the form of the logs: lower case, without leading zeros. */
export function canonicalId(id: string): string {
  return `0x${BigInt(id).toString(16)}`;
}
