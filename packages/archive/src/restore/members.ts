import {
  configDifference,
  noNode,
  parseQuorumConfig,
  type ReplicaConfig,
  type Tree,
} from '@meerkat/engine';
import { decodeUtf8 } from '@meerkat/protocol';

/** Returns the `server.N` lines of /zookeeper/config. A new or standalone server has none. */
export function memberLines({ znodes }: Tree): string[] {
  const node = znodes.findString('/zookeeper/config');
  const data = node === noNode ? null : znodes.copyData(node);
  const text = data === null ? '' : decodeUtf8(data, 0, data.length);
  return text.split('\n').filter((line) => line.startsWith('server.'));
}

/** Describes how the members of a configuration differ from `server.N` lines; null if not. */
export function membersDifference(
  { ensemble }: ReplicaConfig,
  lines: readonly string[],
): string | null {
  const there = parseQuorumConfig(lines.join('\n'));
  // These lines say nothing of groups.
  return configDifference({ ...(ensemble?.members ?? parseQuorumConfig('')), groups: null }, there);
}
