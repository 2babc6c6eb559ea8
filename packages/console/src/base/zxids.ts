/** The zxid of the state before a transaction. */
export function zxidBefore(zxid: string): string {
  return `0x${(BigInt(zxid) - 1n).toString(16)}`;
}
