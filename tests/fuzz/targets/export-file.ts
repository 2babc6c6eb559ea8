import assert from 'node:assert/strict';
import { pathProblem } from '@meerkat/client';
import { ExportFormatError, formatZnode, parseExport } from '@meerkat/subtree';
import type { Target } from '../target.ts';

/** The body of an import. No path may leave the root, and data survives another export. */
export function exportFile(): Target {
  const lines = [
    '{"export":1,"root":"/app"}',
    '{"path":"/","data":"text","acl":[{"scheme":"ip","id":"::1","permissions":"r"}]}',
    '{"path":"/key","data":"AAE=","encoding":"base64"}',
    '{"path":"/q","counter":7,"kind":"ttl","ttlMs":9,"readers":["unconfined"]}',
    '{"path":"/q/n0000000006"}',
    '{"end":{"changed":"/key"}}',
  ];
  return {
    seeds: [Buffer.from(lines.join('\n'))],
    words: ['null', '/..', '\\ud800', '\\u0000', '__proto__'],
    refusals: [ExportFormatError],
    run(input) {
      for (const znode of parseExport(input.toString())) {
        assert.equal(pathProblem(znode.path), null);
        assert.deepEqual([...parseExport(formatZnode(znode))][0]?.data, znode.data);
      }
      return true;
    },
  };
}
