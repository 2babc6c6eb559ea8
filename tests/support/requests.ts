import { JuteWriter, OpCode } from '@meerkat/protocol';

/** Encodes a request without its length: the header and the record written by `write`. */
export function encodeRequest(
  xid: number,
  type: number,
  write: (writer: JuteWriter) => void = () => {},
): Uint8Array {
  const writer = new JuteWriter(128);
  writer.writeInt(xid);
  writer.writeInt(type);
  write(writer);
  return writer.toBytes();
}

/** A ping request. */
export const pingRequest: Uint8Array = encodeRequest(-2, OpCode.ping);
