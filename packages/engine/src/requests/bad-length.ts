/** The versions of HAProxy's PROXY protocol by their first four bytes: `PROX`, and CR LF CR LF. */
const proxyVersions: ReadonlyMap<number, number> = new Map([
  [0x50524f58, 1],
  [0x0d0a0d0a, 2],
]);

/** Explains the invalid length of a client's frame, which may be the start of another protocol. */
export function badLengthText(length: number): string {
  const version = proxyVersions.get(length);
  return version === undefined
    ? `a frame of ${length} bytes was announced`
    : `a header of the PROXY protocol, version ${version}, which is not supported; turn it off in the load balancer`;
}
