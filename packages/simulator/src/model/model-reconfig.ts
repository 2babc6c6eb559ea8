import { ErrorCode } from '@meerkat/protocol';
import { Electorate } from './electorate.ts';
import { formatMembers, type ModelMembers, readMembers } from './model-members.ts';
import {
  aclsAbove,
  type ModelCaller,
  type ModelChange,
  type ModelOutcome,
  type ModelTree,
  type ModelWrite,
  statOf,
} from './model-tree.ts';

/** A reconfiguration request. */
export type ModelReconfig = ModelWrite & { readonly kind: 'reconfig' };

/** The path of the configuration znode. */
export const configPath = '/zookeeper/config';

/** Returns the members after a request, still with the old version, or the request's error. */
export function changedMembers(
  before: ModelMembers,
  request: ModelReconfig,
): ModelMembers | ErrorCode {
  const { fromConfig, newMembers } = request;
  if (fromConfig !== -1 && fromConfig !== before.version) return ErrorCode.badVersion;
  const next = newMembers === null ? changed(before, request) : whole(newMembers);
  if (typeof next === 'number') return next;
  const after = { ...next, version: before.version };
  const voters = new Electorate(after).ids.size;
  const observers = after.lines.size - voters;
  // An invalid full configuration causes an unexpected error in Java. An incremental change that
  // leaves too few members is refused.
  if (newMembers !== null && observers > 0 && voters < 2) return ErrorCode.marshallingError;
  return voters < 2 ? ErrorCode.badArguments : after;
}

/** Applies a reconfiguration, which is transaction `zxid` at `timeMs`. */
export function applyReconfig(
  tree: ModelTree,
  write: ModelReconfig,
  caller: ModelCaller,
  zxid: number,
  timeMs: number,
): ModelOutcome {
  const refuse = (err: number): ModelOutcome => ({ err, tree, changes: [] });
  const node = tree.get(configPath);
  if (node === undefined) return refuse(ErrorCode.noNode);
  const after = changedMembers(readMembers(node.data ?? ''), write);
  if (typeof after === 'number') return refuse(after);
  if (caller.digestId !== superDigest) return refuse(ErrorCode.noAuth);
  const text = formatMembers({ ...after, version: zxid });
  const next = configured(tree, text, timeMs);
  const change: ModelChange = {
    kind: 'data',
    path: configPath,
    acl: node.acl,
    ancestorAcls: aclsAbove(tree, configPath),
  };
  return {
    err: 0,
    tree: next,
    changes: [change],
    body: { data: text, stat: statOf(next, configPath) },
  };
}

/** The tree with these members in it. */
export function configured(tree: ModelTree, text: string, timeMs: number): ModelTree {
  const node = tree.get(configPath);
  if (node === undefined) return tree;
  const mzxid = readMembers(text).version;
  return new Map(tree).set(configPath, { ...node, data: text, mzxid, mtime: timeMs, version: -1 });
}

function changed(before: ModelMembers, request: ModelReconfig): ModelMembers | ErrorCode {
  // The request cannot say to which group a new member belongs.
  if (before.groups !== null) return ErrorCode.badArguments;
  const lines = new Map(before.lines);
  for (const text of itemsOf(request.leaving)) {
    if (!/^\d+$/.test(text)) return ErrorCode.marshallingError;
    lines.delete(Number(text));
  }
  for (const text of itemsOf(request.joining)) {
    const [, id, line] = /^server\.(\d+)=(.*)$/.exec(text) ?? [];
    if (id === undefined || line === undefined || !isLine(line)) return ErrorCode.badArguments;
    lines.delete(Number(id));
    const taken = new Set([...lines.values()].flatMap(addressesOf));
    if (addressesOf(line).some((address) => taken.has(address))) return ErrorCode.badArguments;
    lines.set(Number(id), line);
  }
  return { ...before, lines };
}

function whole(text: string): ModelMembers | ErrorCode {
  const items = itemsOf(text.replaceAll('\n', ','));
  const members = readMembers(items.join('\n'));
  const others = items.filter((item) => !/^(group|weight)\.\d+=[\d:]+$/.test(item));
  const isRead = others.length === members.lines.size && [...members.lines.values()].every(isLine);
  if (!isRead) return ErrorCode.badArguments;
  const lines = [...members.lines.values()];
  const addresses = lines.flatMap(addressesOf);
  const ofVoters = lines.filter((line) => line.includes(':participant;')).flatMap(addressesOf);
  if (ofVoters.some((each) => addresses.indexOf(each) !== addresses.lastIndexOf(each))) {
    return ErrorCode.badArguments;
  }
  const { groups } = members;
  const isGrouped = [...new Electorate(members).ids].every((id) => groups?.has(id) ?? true);
  return isGrouped ? members : ErrorCode.badArguments;
}

function itemsOf(text: string | null): string[] {
  return (text ?? '').split(',').filter((item) => item !== '');
}

function isLine(line: string): boolean {
  return /^[a-z0-9.]+:\d+:\d+:(participant|observer);0\.0\.0\.0:\d+$/.test(line);
}

/** A member's quorum and election addresses. */
function addressesOf(line: string): string[] {
  const [host, quorumPort, electionPort] = line.split(':');
  return [`${host}:${quorumPort}`, `${host}:${electionPort}`];
}

/**
 * The credentials of a superuser, and the resulting identity: `super` and the hash of
 * `super:admin`.
 */
export const superCredentials = 'super:admin';
export const superDigest = 'super:xQJmxLMiHGwaqBvst5y6rkB6HQs=';
