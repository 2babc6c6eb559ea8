import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSegment, SegmentBuilder, segmentReader, sliceSegment } from '@meerkat/archive';
import { asZxid, JuteError } from '@meerkat/protocol';
import { repositoryRoot } from '../../support/paths.ts';
import type { Target } from '../target.ts';

/** A log object of a backup. The rest of an accepted segment is a valid segment too. */
export function backupSegment(): Target {
  const path = 'packages/engine/src/storage/testdata/java-3.8.0/log-only/version-2/log.1';
  const reader = segmentReader(readFileSync(join(repositoryRoot, path)));
  const builder = new SegmentBuilder(asZxid(0));
  const seeds: Buffer[] = [];
  while (seeds.length < 3 && reader.next()) {
    builder.add(reader);
    seeds.push(Buffer.from(builder.finish()?.bytes ?? []));
  }
  return {
    seeds,
    refusals: [JuteError],
    run(input) {
      const whole = parseSegment(input);
      const rest = sliceSegment(whole, whole.firstZxid, Infinity);
      if (rest !== null) assert.equal(parseSegment(rest.bytes).previousZxid, whole.firstZxid);
      return true;
    },
  };
}
