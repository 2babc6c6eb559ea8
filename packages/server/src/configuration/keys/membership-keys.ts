import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import { oneOf, path, strictBoolean } from '../values/readers.ts';

/**
 * Members of the ensemble. `readMembership` reads `server.*`, `group.*`, `weight.*` and `version`
 * together; they are here for the documentation.
 */
export const membershipKeys: readonly ConfigurationKey[] = [
  member(
    'server.*',
    'host:port:port[:role][;clientPort]',
    'a member: port for learners, port for elections, `participant` or `observer`. A single line means a standalone server',
  ),
  member(
    'group.*',
    'ids with colons',
    'members of a voting group; a quorum is a majority in a majority of the groups',
  ),
  member('weight.*', 'number', "weight of a member's vote in its group"),
  member('version', 'hexadecimal', 'version of this configuration, set by reconfigurations'),
  supported(
    'dynamicConfigFile',
    path,
    null,
    'file with the members; this file must then not contain any',
    'dynamicConfigFile',
  ),
  supported(
    'standaloneEnabled',
    strictBoolean,
    'true',
    'if `false`, a single member also runs as an ensemble',
    'standaloneEnabled',
  ),
  supported(
    'reconfigEnabled',
    strictBoolean,
    'false',
    'allows reconfigurations; for a standalone server, only the error code changes',
    'server.replica.reconfigEnabled',
  ),
  supported(
    'peerType',
    oneOf({ participant: 'participant', observer: 'observer' } as const),
    null,
    'role of this member. The `server.N` line takes precedence; a difference causes a warning',
    'peerType',
  ),
];

function member(name: string, type: string, description: string): ConfigurationKey {
  return { name, support: 'supported', type, default: null, description, apply() {} };
}
