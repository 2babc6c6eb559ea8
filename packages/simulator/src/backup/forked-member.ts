import { type ArchivedMember, memoryFile, segmentReader } from '@meerkat/archive';
import { adler32, recordHeadBytes } from '@meerkat/engine';

/** Returns a copy of a member that has used the zxids from `fromZxid` on for other requests. */
export function forkedMember(member: ArchivedMember, fromZxid: number): ArchivedMember {
  const { disk } = member;
  function file(path: string) {
    const bytes = disk.readRange(path, 0, disk.sizeBytes(path)).slice();
    const view = new DataView(bytes.buffer);
    for (const reader = segmentReader(bytes); reader.next(); ) {
      if (reader.zxid < fromZxid) continue;
      const start = reader.offset + recordHeadBytes;
      view.setInt32(start + cxidOffset, ~view.getInt32(start + cxidOffset));
      view.setUint32(reader.offset + 4, adler32(bytes, start, start + reader.end - reader.start));
    }
    return memoryFile(bytes);
  }
  return {
    ...member,
    disk: {
      ...disk,
      readRange: (path, position, length) => file(path).readRange(path, position, length),
      openForReading: (path, compression) => file(path).openForReading(path, compression),
    },
  };
}

const cxidOffset = 8;
