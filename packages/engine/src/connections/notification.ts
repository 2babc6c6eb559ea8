import {
  type accessNoticeType,
  type EventType,
  type JuteWriter,
  KeeperState,
  SpecialXid,
} from '@meerkat/protocol';

/**
 * Writes a watch event as a frame: a reply with xid -1.
 *
 * @param zxid the transaction that caused it; -1 for an event of a `setWatches` (ZOOKEEPER-4655)
 */
export function writeNotification(
  writer: JuteWriter,
  type: EventType | typeof accessNoticeType,
  path: Uint8Array,
  start: number,
  end: number,
  zxid: number,
): void {
  const frame = writer.beginFrame();
  writer.writeInt(SpecialXid.notification);
  writer.writeLongFromDouble(zxid);
  writer.writeInt(0);
  writer.writeInt(type);
  writer.writeInt(KeeperState.syncConnected);
  writer.writeInt(end - start);
  writer.writeBytes(path, start, end);
  writer.endFrame(frame);
}
