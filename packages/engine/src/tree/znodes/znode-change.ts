import { asZxid, type JuteReader, utf8, type Zxid } from '@meerkat/protocol';
import { PathRange } from '../../base/path-range.ts';
import type { NodeId } from '../memory/node-table.ts';
import { openAclId } from './acl-table.ts';

/**
 * The arguments of a change of one znode. Path and data are ranges in the bytes of a transaction or
 * a snapshot. The tree keeps no reference to a change, so one object serves all transactions.
 */
export class ZnodeChange {
  bytes: Uint8Array = new Uint8Array(0);
  /** A view of `bytes`. It is set together with the data. */
  view: DataView = new DataView(this.bytes.buffer);
  /** The path in `bytes`, as UTF-8. */
  readonly path: PathRange = new PathRange();
  /** The data is `bytes[dataStart, dataEnd)`. */
  dataStart = 0;
  dataEnd = 0;
  /** False for null, which clients can tell from empty data. */
  hasData = false;
  /** The number of the ACL in `Tree.acls`. */
  aclId: number = openAclId;
  /** The halves of the persisted ephemeralOwner. */
  ownerHi = 0;
  ownerLo = 0;
  /** The version after a setData, or the aversion after a setACL. */
  version = 0;
  /** The parent's create counter after a creation; -1, in old transactions, for one more. */
  parentCVersion = -1;
  zxid: Zxid = asZxid(0);
  /** Time of the transaction, ms since 1970. */
  timeMs = 0;
  /** Results of the preparation on this replica, so that they are not computed twice. */
  known: KnownChange | null = null;

  /** Creates a change with its own copy of path and data. Too slow for transactions. */
  static of(path: string, data: Uint8Array | null, fields: ChangeFields = {}): ZnodeChange {
    const change = Object.assign(new ZnodeChange(), fields);
    const pathBytes = utf8(path);
    change.path.end = pathBytes.length;
    change.dataStart = pathBytes.length;
    change.dataEnd = pathBytes.length + (data?.length ?? 0);
    change.hasData = data !== null;
    change.bytes = new Uint8Array(change.dataEnd);
    change.view = new DataView(change.bytes.buffer);
    change.bytes.set(pathBytes);
    if (data !== null) change.bytes.set(data, change.dataStart);
    return change;
  }

  /** Size of the data, bytes; 0 for null. */
  get dataBytes(): number {
    return this.dataEnd - this.dataStart;
  }

  /**
   * Takes the next buffer of a reader of `bytes` as the data.
   * @throws JuteError when the buffer is incomplete
   */
  readData(reader: JuteReader): void {
    const length = reader.skipBuffer();
    this.view = reader.view;
    this.hasData = length !== -1;
    this.dataEnd = reader.position;
    this.dataStart = reader.position - Math.max(0, length);
  }
}

/** The fields of a change besides its path and data. */
export type ChangeFields = Partial<
  Pick<ZnodeChange, 'aclId' | 'ownerHi' | 'ownerLo' | 'version' | 'parentCVersion' | 'timeMs'> & {
    zxid: number;
  }
>;

/**
 * Results of a transaction's preparation that applying it can reuse. They include no predicted
 * stat: the digest of a leader's tree has to show a wrong prediction, and must not inherit it.
 */
export interface KnownChange {
  /** The znode that changes; for a creation, its parent. */
  node: NodeId;
  /** CRC-32 register after the path and the data, if the znode has a digest. */
  prefixState: number;
  /** For a creation: the hash of the path. */
  hash: number;
}
