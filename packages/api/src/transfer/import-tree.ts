import { joinPaths, parentOf } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import type { ImportEntry, ImportReport } from '../schemas/transfer.ts';
import { type ExportedZnode, openAclEntries } from './export-format.ts';
import { readEach } from './export-tree.ts';
import {
  isReserved,
  type SourceZnode,
  type TreeTarget,
  type TreeWrite,
  type Unread,
} from './tree-access.ts';
import { writeBatches } from './write-batches.ts';

/**
 * Writes znodes below `root`. Compares all of them with the target first, and writes nothing if one
 * is in conflict. Never deletes a znode or changes the ACL of an existing one.
 *
 * A large import is several multis. If one fails, its error is thrown and the earlier ones stay;
 * the same import then continues where this one has ended.
 */
export async function importTree(
  target: TreeTarget,
  root: string,
  znodes: readonly ExportedZnode[],
  options: ImportOptions = {},
): Promise<ImportReport> {
  const report = emptyReport();
  const writes: TreeWrite[] = [];
  const parents = new Set<string>();
  let compared = 0;
  for await (const [znode, existing] of readEach(target, root, znodes)) {
    const path = joinPaths(root, znode.path);
    const isOrphan =
      existing === 'missing' && !(await canBeParent(target, parentOf(path), parents));
    const step = isOrphan ? 'noParent' : stepFor({ ...znode, path }, existing, options);
    parents.add(path);
    options.onProgress?.('compare', ++compared, znodes.length);
    if (step === null) report.unchanged++;
    else if (typeof step === 'string') addEntry(report, { path, action: 'conflict', reason: step });
    else {
      addEntry(report, { path, action: step.op === 'create' ? 'create' : 'change' });
      writes.push(step);
    }
  }
  if (options.dryRun === true || report.conflicts > 0) return report;
  let written = 0;
  options.onProgress?.('write', written, writes.length);
  for (const batch of writeBatches(writes, target.requestBytesMax)) {
    await target.write(batch);
    written += batch.length;
    options.onProgress?.('write', written, writes.length);
  }
  return { ...report, applied: true };
}

/** Options of an import. All are off by default. */
export interface ImportOptions {
  /** Writes nothing. */
  readonly dryRun?: boolean;
  /** Replaces other data of existing znodes, which is a conflict otherwise. */
  readonly overwrite?: boolean;
  /** Creates znodes that are open to all. Otherwise an ACL with masked hashes is a conflict. */
  readonly ignoreAcls?: boolean;
  /** Is told how many znodes a step has finished. */
  readonly onProgress?: (step: 'compare' | 'write', done: number, total: number) => void;
}

/** Returns the write for a znode, the reason of a conflict, or null if it is there already. */
function stepFor(
  { path, data, acl }: ExportedZnode,
  existing: SourceZnode | Unread,
  { overwrite = false, ignoreAcls = false }: ImportOptions,
): TreeWrite | NonNullable<ImportEntry['reason']> | null {
  if (isReserved(path)) return 'reserved';
  if (existing === 'unreadable') return existing;
  if (existing === 'missing') {
    if (ignoreAcls) return { op: 'create', path, data, acl: openAclEntries };
    const isMasked = acl.some(({ scheme, id }) => scheme === 'digest' && id.endsWith(':x'));
    return isMasked ? 'maskedAcl' : { op: 'create', path, data, acl };
  }
  if (existing.isEphemeral) return 'ephemeral';
  if (isSameData(existing.data ?? noData, data ?? noData)) return null;
  return overwrite ? { op: 'set', path, data, version: existing.version } : 'differs';
}

async function canBeParent(target: TreeTarget, path: string, known: Set<string>): Promise<boolean> {
  if (known.has(path)) return true;
  const [znode = 'missing'] = await target.read([path]);
  if (znode === 'missing' || (znode !== 'unreadable' && znode.isEphemeral)) return false;
  known.add(path);
  return true;
}

function isSameData(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, at) => byte === b[at]);
}

function emptyReport(): ImportReport {
  return { applied: false, created: 0, changed: 0, unchanged: 0, conflicts: 0, entries: [] };
}

function addEntry(report: ImportReport, entry: ImportEntry): void {
  if (++report[counters[entry.action]] <= apiLimits.listedPathsMax) report.entries.push(entry);
}

const counters = { create: 'created', change: 'changed', conflict: 'conflicts' } as const;
const noData = new Uint8Array(0);
