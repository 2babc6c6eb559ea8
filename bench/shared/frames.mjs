// Encodes frames for the benchmarks that do not use the client library.
import { JuteWriter, writeConnectRequest } from '@meerkat/protocol';

/**
 * Returns the frame of a connect request, by default for a new session.
 * @param {Partial<import('@meerkat/protocol').ConnectRequest>} [fields]
 */
export function connectFrame(fields = {}) {
  const writer = new JuteWriter(64);
  const start = writer.beginFrame();
  writeConnectRequest(writer, {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeOut: 30_000,
    sessionIdHi: 0,
    sessionIdLo: 0,
    passwd: new Uint8Array(16),
    readOnly: false,
    ...fields,
  });
  writer.endFrame(start);
  return writer.written();
}

/**
 * @param {number} xid
 * @param {number} type
 * @param {(writer: JuteWriter) => void} [writeRecord]
 */
export function requestFrame(xid, type, writeRecord) {
  const writer = new JuteWriter(64);
  const start = writer.beginFrame();
  writer.writeInt(xid);
  writer.writeInt(type);
  writeRecord?.(writer);
  writer.endFrame(start);
  return writer.written();
}
