import { OpCode } from '@meerkat/protocol';
import { badArgument } from '../base/arguments.ts';
import { ofParts, validateOptions } from '../base/option-spellings.ts';
import { decodeNodeData, type NodeData } from './data.ts';
import { decodeNothing, type Operation } from './operation.ts';

/** A change of the ensemble's membership: either `joining` and `leaving`, or `newMembers`. */
export interface Reconfiguration {
  /** Servers to add or change: `server.4=host:2888:3888;2181`, comma-separated or as a list. */
  readonly joining?: string | readonly string[];
  /** Ids of servers to remove: `3`, comma-separated or as a list. */
  readonly leaving?: string | readonly string[];
  /** The complete new list of servers. */
  readonly newMembers?: string | readonly string[];
  /**
   * The `version` of the configuration to change; the call fails on any other. Default -1n: no
   * check.
   */
  readonly fromConfig?: bigint;
}

export const reconfig: Operation<Reconfiguration, NodeData> = {
  opcode: OpCode.reconfig,
  action: 'reconfigure the ensemble',
  validate(body) {
    validateOptions(body, ['joining', 'leaving', 'newMembers', 'fromConfig'], ofParts);
    const { joining, leaving, newMembers } = body;
    const isIncremental = joining !== undefined || leaving !== undefined;
    if (isIncremental !== (newMembers !== undefined)) return;
    const given = Object.keys(body).join(', ');
    const expected = 'either joining and leaving, or newMembers';
    throw badArgument('reconfigure the ensemble', 'the list of changes', given, expected);
  },
  encode(writer, _serverPath, body) {
    writer.writeString(joinList(body.joining));
    writer.writeString(joinList(body.leaving));
    writer.writeString(joinList(body.newMembers));
    const from = BigInt.asIntN(64, body.fromConfig ?? -1n);
    writer.writeLong(Number(from >> 32n), Number(BigInt.asIntN(32, from)));
  },
  decode: decodeNodeData,
};

export const closeSession: Operation<null, void> = {
  opcode: OpCode.closeSession,
  action: 'close the session',
  encode() {},
  decode: decodeNothing,
};

function joinList(value: string | readonly string[] | undefined): string | null {
  if (value === undefined) return null;
  return typeof value === 'string' ? value : value.join(',');
}
