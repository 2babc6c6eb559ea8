import { type JuteReader, OpCode, readSetWatches, readSetWatches2 } from '@meerkat/protocol';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';

/** A request as its client meant it. */
export type SentRequest =
  | { readonly read: ModelRead }
  | { readonly write: ModelWrite }
  /** The end of the session. */
  | { readonly end: true };

/** Returns a short description of a request. */
export function describeRequest(request: SentRequest): string {
  if ('end' in request) return 'closeSession';
  const asked = 'read' in request ? request.read : request.write;
  const watch = 'watch' in asked && asked.watch ? ' and watch' : '';
  if ('parts' in asked) {
    return `${asked.kind} [${asked.parts.map((part) => ('path' in part ? `${part.kind} ${part.path}` : part.kind)).join(', ')}]`;
  }
  return `${asked.kind}${watch} ${'path' in asked ? asked.path : ''}`;
}

/** Requests that the client library sends on a new connection. */
export function readRearming(type: OpCode, reader: JuteReader): SentRequest {
  const lists = type === OpCode.setWatches2 ? readSetWatches2(reader) : readSetWatches(reader);
  return {
    read: {
      kind: 'setWatches',
      relativeZxid: lists.relativeZxid,
      data: lists.dataWatches ?? [],
      exist: lists.existWatches ?? [],
      child: lists.childWatches ?? [],
      persistent: 'persistentWatches' in lists ? (lists.persistentWatches ?? []) : [],
      recursive:
        'persistentRecursiveWatches' in lists ? (lists.persistentRecursiveWatches ?? []) : [],
    } as ModelRead,
  };
}

/** The reads whose answers show the tree. */
export const treeReads: ReadonlySet<ModelRead['kind']> = new Set([
  'exists',
  'getData',
  'getAcl',
  'getChildren',
  'getChildren2',
  'getAllChildrenNumber',
  'getEphemerals',
  'multiRead',
  'list',
  'listRecursive',
  'keeperFlags',
] as const);
