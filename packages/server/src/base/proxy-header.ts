/**
 * Recognizes the PROXY protocol of load balancers, which no port supports. No other protocol of a
 * port begins with its first four bytes: `PROX` in version 1, and CR LF CR LF in version 2.
 */

/** The reason for refusing such a connection. */
export const proxyHeaderReason =
  'it begins with a header of the PROXY protocol, which is not supported; turn it off in the load balancer';

/** @param end of the first bytes of a connection; a sender has to write the header at once */
export function hasProxyHeader(bytes: Uint8Array, end: number = bytes.length): boolean {
  const start = String.fromCharCode(...bytes.subarray(0, Math.min(end, 4)));
  return start === 'PROX' || start === '\r\n\r\n';
}
