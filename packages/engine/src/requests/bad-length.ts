/** The versions of HAProxy's PROXY protocol by their first four bytes: `PROX`, and CR LF CR LF. */
const proxyVersions: ReadonlyMap<number, number> = new Map([
  [0x50524f58, 1],
  [0x0d0a0d0a, 2],
]);

/** `GET `, `HEAD`, `POST`, `PUT ` and `OPTI`. */
const httpStarts: readonly number[] = [0x47455420, 0x48454144, 0x504f5354, 0x50555420, 0x4f505449];

/** The type of a handshake record, and the major version. */
const tlsStart = 0x1603;

/**
 * Explains the invalid length of a client's frame, which may be the start of another protocol.
 *
 * @param session the id of the connection's session; null before it has one
 */
export function badLengthText(length: number, bytesMax: number, session: string | null): string {
  if (session !== null) {
    return length < 0
      ? `session ${session} has sent a request of the invalid length ${length}`
      : `a request of session ${session} has ${length} bytes, and jute.maxbuffer allows ${bytesMax}. Write less at once, or raise that key on all members`;
  }
  const version = proxyVersions.get(length);
  if (version !== undefined)
    return `a header of the PROXY protocol, version ${version}, which is not supported; turn it off in the load balancer`;
  if (httpStarts.includes(length))
    return 'an HTTP request at the client port; send it to admin.serverPort';
  if (length >>> 16 === tlsStart)
    return 'a TLS handshake at a port without TLS; connect to secureClientPort, or without TLS';
  return `its first bytes, 0x${(length >>> 0).toString(16).padStart(8, '0')}, begin neither a session nor a four-letter word; check which program connects`;
}
