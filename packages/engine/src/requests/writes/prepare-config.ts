import { ErrorCode, Perms, utf8 } from '@meerkat/protocol';
import type { WriteContext } from '../../transactions/replica-state.ts';

/** Whether the caller may change the configuration. */
export function mayReconfigure({ state, authIds }: WriteContext): boolean {
  const record = state.outstanding.find(configPath, 0, configPath.length);
  return record !== null && state.permissions.isPermitted(record.acl, Perms.write, authIds);
}

/**
 * reconfig: the transaction writes the new configuration to /zookeeper/config, whose version stays
 * -1 (`PrepRequestProcessor.pRequest2Txn`). The permission is checked last, as in ZooKeeper.
 */
export function prepareConfig(context: WriteContext, text: string): ErrorCode {
  const { writer, state } = context;
  const record = state.outstanding.find(configPath, 0, configPath.length);
  if (record === null) return ErrorCode.noNode;
  if (!mayReconfigure(context)) return ErrorCode.noAuth;
  const data = utf8(text);
  writer.writeBuffer(configPath);
  writer.writeBuffer(data);
  writer.writeInt(-1);
  state.outstanding.beginChange(record, context.zxid);
  record.version = -1;
  record.mtime = context.timeMs;
  record.mzxid = context.zxid;
  record.dataLength = data.length;
  state.outstanding.endChange(record);
  return ErrorCode.ok;
}

const configPath = utf8('/zookeeper/config');
