/** Says what a newer Node.js would gain. `docs/internals/performance.md` has the figures. */
export function slowTlsText(owner: string): string {
  return `the Node.js of ${owner} has OpenSSL 3.0. With Node.js 24 or later, or the single executable, a TLS handshake takes half the time`;
}
