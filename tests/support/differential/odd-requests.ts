import { OpCode } from '@meerkat/protocol';
import { encodeRecord, type FieldValue, oddRecords } from './odd-records.ts';

/** A malformed request without its header. */
export interface OddRequest {
  readonly type: number;
  /**
   * The operation, the position of its record, and the malformed value: `create in a multi:
   * acl[0].id.id null`.
   */
  readonly text: string;
  readonly body: Buffer;
}

interface Sample {
  readonly name: string;
  readonly type: number;
  readonly record: string;
  readonly value: FieldValue;
  /** Whether it is allowed in a multi or a multiRead. */
  readonly within?: 'multi' | 'multiRead';
}

/** The znode that exists before each request, with data, an ACL and one child. */
export const folder = '/odd';
export const child = `${folder}/child`;
const created = `${folder}/new`;

const open = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];

/** ACLs with schemes that parse their ids differently. */
const schemes: readonly (readonly [scheme: string, id: string])[] = [
  ['world', 'anyone'],
  ['auth', ''],
  ['digest', 'user:hash'],
  ['ip', '127.0.0.1'],
  ['x509', 'CN=someone'],
  ['sasl', 'someone'],
  ['super', ''],
  ['nonsense', 'x'],
];

function* samples(): Generator<Sample> {
  for (const [scheme, id] of schemes) {
    const acl = [{ perms: 31, id: { scheme, id } }];
    const value = { path: created, data: 'data', acl, flags: 0 };
    const within = 'multi';
    yield {
      name: `create, ${scheme}`,
      type: OpCode.create,
      record: 'CreateRequest',
      value,
      within,
    };
    const aclOnly = { path: folder, acl, version: -1 };
    yield {
      name: `setACL, ${scheme}`,
      type: OpCode.setACL,
      record: 'SetACLRequest',
      value: aclOnly,
    };
  }
  const value = { path: created, data: 'data', acl: open, flags: 0 };
  const writes = [
    ['create2', OpCode.create2, 'CreateRequest', value],
    ['createContainer', OpCode.createContainer, 'CreateRequest', { ...value, flags: 4 }],
    ['createTTL', OpCode.createTTL, 'CreateTTLRequest', { ...value, flags: 5, ttl: 100_000 }],
    ['delete', OpCode.delete, 'DeleteRequest', { path: child, version: -1 }],
    ['setData', OpCode.setData, 'SetDataRequest', { path: folder, data: 'other', version: -1 }],
    ['check', OpCode.check, 'CheckVersionRequest', { path: folder, version: -1 }],
  ] as const;
  for (const [name, type, record, sample] of writes) {
    yield { name, type, record, value: sample, within: 'multi' };
  }
  const watched = { path: folder, watch: true };
  yield {
    name: 'getData',
    type: OpCode.getData,
    record: 'GetDataRequest',
    value: watched,
    within: 'multiRead',
  };
  yield {
    name: 'getChildren',
    type: OpCode.getChildren,
    record: 'GetChildrenRequest',
    value: watched,
    within: 'multiRead',
  };
  const reads = [
    ['exists', OpCode.exists, 'ExistsRequest', watched],
    ['getChildren2', OpCode.getChildren2, 'GetChildren2Request', watched],
    ['getACL', OpCode.getACL, 'GetACLRequest', { path: folder }],
    ['sync', OpCode.sync, 'SyncRequest', { path: folder }],
    [
      'getAllChildrenNumber',
      OpCode.getAllChildrenNumber,
      'GetAllChildrenNumberRequest',
      { path: folder },
    ],
    ['getEphemerals', OpCode.getEphemerals, 'GetEphemeralsRequest', { prefixPath: folder }],
    ['addWatch', OpCode.addWatch, 'AddWatchRequest', { path: folder, mode: 0 }],
    ['checkWatches', OpCode.checkWatches, 'CheckWatchesRequest', { path: folder, type: 3 }],
    ['removeWatches', OpCode.removeWatches, 'RemoveWatchesRequest', { path: folder, type: 3 }],
    ['setWatches', OpCode.setWatches, 'SetWatches', watches(0)],
    ['setWatches2', OpCode.setWatches2, 'SetWatches2', watches(0)],
    ['setWatches, all seen', OpCode.setWatches, 'SetWatches', watches(2 ** 40)],
    ['setWatches2, all seen', OpCode.setWatches2, 'SetWatches2', watches(2 ** 40)],
    ['reconfig', OpCode.reconfig, 'ReconfigRequest', reconfiguration],
    ['auth, digest', OpCode.auth, 'AuthPacket', { type: 0, scheme: 'digest', auth: 'user:secret' }],
    ['auth, ip', OpCode.auth, 'AuthPacket', { type: 0, scheme: 'ip', auth: '' }],
    ['auth, nonsense', OpCode.auth, 'AuthPacket', { type: 0, scheme: 'nonsense', auth: '' }],
  ] as const;
  for (const [name, type, record, sample] of reads) yield { name, type, record, value: sample };
}

function watches(relativeZxid: number): FieldValue {
  return {
    relativeZxid,
    dataWatches: [folder, child],
    existWatches: [`${folder}/none`, folder],
    childWatches: [folder],
    persistentWatches: [child],
    persistentRecursiveWatches: [created],
  };
}

const reconfiguration = {
  joiningServers: 'server.9=127.0.0.1:1:2;3',
  leavingServers: '8',
  newMembers: null,
  curConfigId: -1,
};

/**
 * Generates all malformed variants of all requests, alone and, if allowed, in a multi or multiRead.
 */
export function* oddRequests(): Generator<OddRequest> {
  for (const { name, type, record, value, within } of samples()) {
    for (const { text, bytes } of oddRecords(record, value)) {
      yield { type, text: `${name}: ${text}`, body: bytes };
      if (within === 'multi') {
        const body = inMulti(type, bytes, creation(`${folder}/a`), creation(`${folder}/z`));
        yield { type: OpCode.multi, text: `${name} in a multi: ${text}`, body };
      } else if (within === 'multiRead') {
        const other = Buffer.concat([
          header(OpCode.getData),
          encodeRecord('GetDataRequest', { path: folder, watch: false }),
        ]);
        const body = inMulti(type, bytes, other, other);
        yield { type: OpCode.multiRead, text: `${name} in a multiRead: ${text}`, body };
      }
    }
  }
  for (const type of [OpCode.multi, OpCode.multiRead]) {
    for (const { text, bytes } of oddRecords('MultiHeader', { type: -1, done: true, err: -1 })) {
      yield {
        type,
        text: `the end of a ${type === OpCode.multi ? 'multi' : 'multiRead'}: ${text}`,
        body: bytes,
      };
    }
  }
  for (const type of [OpCode.whoAmI, OpCode.ping]) {
    yield { type, text: `opcode ${type} with a record`, body: Buffer.alloc(9) };
  }
}

function inMulti(type: number, odd: Buffer, before: Buffer, after: Buffer): Buffer {
  const end = encodeRecord('MultiHeader', { type: -1, done: true, err: -1 });
  return Buffer.concat([before, header(type), odd, after, end]);
}

function creation(path: string): Buffer {
  const value = { path, data: '', acl: open, flags: 0 };
  return Buffer.concat([header(OpCode.create), encodeRecord('CreateRequest', value)]);
}

function header(type: number): Buffer {
  return encodeRecord('MultiHeader', { type, done: false, err: -1 });
}
