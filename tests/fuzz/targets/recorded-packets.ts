import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../support/paths.ts';

/** A packet between two Java members. */
export interface RecordedPacket {
  readonly from: 'leader' | 'learner';
  /** The name of its type, or `snapshot` for the bytes after SNAP. */
  readonly kind: string;
  readonly bytes: Buffer;
}

/** Returns the packets of recordings in the engine's test data, one recording after the other. */
export function recordedPackets(...names: readonly string[]): RecordedPacket[] {
  const folder = join(repositoryRoot, 'packages/engine/src/replication/testdata/java-3.8.0');
  return names.flatMap((name) => {
    const text = readFileSync(join(folder, `${name}.json`), 'utf8');
    const { packets } = JSON.parse(text) as { packets: (RecordedPacket & { hex: string })[] };
    return packets.map(({ from, kind, hex }) => ({ from, kind, bytes: Buffer.from(hex, 'hex') }));
  });
}
