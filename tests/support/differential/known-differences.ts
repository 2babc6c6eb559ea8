import { EventType, OpCode } from '@meerkat/protocol';
import type { CanonicalFrame } from './canonical-reply.ts';
import type { DifferentialRequest } from './step.ts';

/** An allowed difference between Meerkat and the Java 3.10.0 server of the differential test. */
export interface KnownDifference {
  readonly name: string;
  readonly reason: string;
  /**
   * Whether Meerkat may send `frame` where Java does not. Missing for requests that the generator
   * never sends, because the servers could not be compared afterwards.
   */
  readonly allowsExtra?: (frame: CanonicalFrame, request: DifferentialRequest) => boolean;
}

export const knownDifferences: readonly KnownDifference[] = [
  {
    name: 'setWatches on a changed znode without READ',
    reason:
      'both drop the watch; Meerkat sends its event, so that the client does not wait for it forever',
    // Only znodes whose paths begin with /acl can lack READ.
    allowsExtra: (frame, { type, paths }) =>
      (type === OpCode.setWatches || type === OpCode.setWatches2) &&
      'event' in frame &&
      frame.zxid === -1 &&
      frame.event !== EventType.nodeDeleted &&
      frame.path.startsWith('/acl') &&
      paths.includes(frame.path),
  },
  {
    name: 'setWatches on an unchanged znode without READ',
    reason: 'not sent: Meerkat reports a change, so that the time of the last one stays hidden',
  },
  {
    name: 'the body of a multiRead above multiRead.maxResponseBytes',
    reason:
      'not compared: Java appends the results up to the limit, but its client reads no body after an error',
  },
  {
    name: 'null as the ACL of a create in a multi',
    reason:
      'not sent: Java fails to decode the multi and logs the error with a used zxid; in Meerkat that operation fails with INVALIDACL',
  },
  {
    name: 'writes pipelined behind a setACL',
    reason:
      'not sent: Java checks them against the old ACL until the new one is applied, so the answer depends on timing',
  },
  {
    name: 'createTTL with the flags of another kind of node and no ttl',
    reason:
      'not sent: it passes the check and ends the Java server when the transaction is applied',
  },
  {
    name: 'null as the path of sync, getEphemerals and addWatch',
    reason: 'not sent: Java answers OK and echoes or keeps the null; no client can ask that',
  },
  {
    name: 'sasl without a SASL configuration',
    reason: 'not sent: Java answers OK with a null token',
  },
  {
    name: 'deleteContainer and createSession from clients',
    reason:
      'not sent: Meerkat answers UNIMPLEMENTED and closes; Java closes without a reply, and takes createSession',
  },
];
