/**
 * A server starts with a damaged file. If the first byte of the input is even, the rest is the
 * file. If it is odd, the rest lacks the checksums, and the target adds correct ones.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileHeaderBytes, recordHeadBytes, StorageError } from '@meerkat/engine';
import { OpCode } from '@meerkat/protocol';
import { adler32 } from '#packages/engine/src/base/checksums.ts';
import {
  bodyBytesMin,
  recordEnd,
  zxidInBody,
} from '#packages/engine/src/storage/log/log-format.ts';
import {
  digestBytes,
  sealBytes,
  snapshotEnd,
} from '#packages/engine/src/storage/snapshot/snapshot-format.ts';
import { InProcessServer } from '#packages/world/src/standalone/in-process-server.ts';
import { ScriptedClient } from '#packages/world/src/standalone/scripted-client.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { framed, joinParts, separator, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';

/** A snapshot. Without checksums, the parts are its sections. */
export function snapshot(): Target {
  const seeds = ['0', 'd', '18', '38'].flatMap((zxid) => {
    const file = javaFile(`snapshot.${zxid}`);
    const digestStart = -sealBytes - digestBytes;
    const tree = file.subarray(0, digestStart - sealBytes);
    return bothForms(file, [tree, file.subarray(digestStart, -sealBytes)]);
  });
  const addSection = (file: Buffer, section: Buffer): Buffer => {
    const content = Buffer.concat([file, section]);
    return Buffer.concat([content, checksumOf(content), Buffer.from(snapshotEnd)]);
  };
  const build = (sections: Buffer[]): Buffer => sections.reduce(addSection, Buffer.of());
  return {
    seeds,
    words: [separator],
    refusals: [StorageError],
    run: (input) => startWith({ 'snapshot.40': fileOf(input, build) }),
  };
}

/** A transaction log. Without checksums, the parts are transactions, which also get their zxids. */
export function log(): Target {
  const first = javaFile('log.1');
  const emptyTree = javaFile('snapshot.0');
  const short = javaTransactions();
  const recordOf = (body: Buffer, index: number): Buffer[] => {
    if (body.length >= bodyBytesMin) body.writeBigInt64BE(BigInt(index + 1), zxidInBody);
    return [checksumOf(body), framed(body), Buffer.of(recordEnd)];
  };
  const build = (bodies: Buffer[]): Buffer =>
    Buffer.concat([first.subarray(0, fileHeaderBytes), ...bodies.flatMap(recordOf)]);
  return {
    seeds: [3, 14, 25, short.length].flatMap((count) => bothForms(first, short.slice(0, count))),
    words: [separator],
    refusals: [StorageError],
    run: (input) => startWith({ 'snapshot.0': emptyTree, 'log.1': fileOf(input, build) }),
  };
}

/**
 * A server that starts, if need be with `accept-loss`, must serve, expire the sessions of the
 * files, and start again.
 *
 * @returns whether it has read the files without a salvage
 */
function startWith(files: Readonly<Record<string, Buffer>>): boolean {
  const server = new InProcessServer({ config: { extendedTypesEnabled: true } });
  server.disk.makeDirectory('/data/version-2');
  for (const [name, bytes] of Object.entries(files)) {
    server.disk.place(`/data/version-2/${name}`, new Uint8Array(bytes));
  }
  let isRead = true;
  try {
    server.start();
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    // Nearly every change of a file changes a digest, although the parser accepts it.
    isRead = error.kind === 'digestMismatch';
    server.kill();
    server.disk.place('/data/accept-loss', new Uint8Array(0));
    server.start();
  }
  assert.equal(ScriptedClient.open(server).call(OpCode.closeSession).err, 0);
  server.advance(2 * server.config.maxSessionTimeoutMs);
  server.kill();
  assert.doesNotThrow(() => server.start());
  return isRead;
}

function bothForms(file: Buffer, parts: readonly Buffer[]): Buffer[] {
  return [file, joinParts(parts)].map((rest, form) => Buffer.concat([Buffer.of(form), rest]));
}

function fileOf(input: Buffer, build: (parts: Buffer[]) => Buffer): Buffer {
  const rest = input.subarray(1);
  return (input[0] ?? 0) % 2 === 0 ? rest : build(splitParts(rest));
}

function checksumOf(bytes: Buffer): Buffer {
  const checksum = Buffer.alloc(8);
  checksum.writeUInt32BE(adler32(bytes), 4);
  return checksum;
}

/** The short transactions in the logs of a Java server, of all types. */
export function javaTransactions(): Buffer[] {
  const all = ['1', 'f', '1a', '29', '3a'].flatMap((zxid) => bodiesOf(javaFile(`log.${zxid}`)));
  return all.filter((body) => body.length < 400);
}

function bodiesOf(file: Buffer): Buffer[] {
  const bodies: Buffer[] = [];
  for (let at = fileHeaderBytes + recordHeadBytes; at < file.length;) {
    const length = file.readInt32BE(at - 4);
    if (length === 0) break;
    bodies.push(file.subarray(at, at + length));
    at += length + 1 + recordHeadBytes;
  }
  return bodies;
}

function javaFile(name: string): Buffer {
  const folder = 'packages/engine/src/storage/testdata/java-3.8.0/rolled/version-2';
  return readFileSync(join(repositoryRoot, folder, name));
}
