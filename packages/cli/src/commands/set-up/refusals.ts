/** Each function says why a directory must not replace the files of a machine; null if it may. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSameDirectory } from '@meerkat/server/offline';
import { valuesOf } from '../../folder/settings-file.ts';
import { differingKeys, recordedValues } from '../../folder/settings-record.ts';
import { listenOnAllKey, wildcardRemedy } from '../../folder/wildcard-hosts.ts';
import { directoriesOf, hasDatabase, hasLogs } from './data-directories.ts';
import type { MemberDirectory } from './member-directory.ts';
import { lastName, type PresentMember } from './present-member.ts';
import type { Consent } from './settings-change.ts';

const reuseAdvice =
  'To use this machine for another member, see docs/guides/maintenance.md#remove-a-member';

/** Makes the checks that need neither the ensemble nor the options of the command. */
export function refusalOfDirectory(present: PresentMember, source: MemberDirectory): string | null {
  if (present.otherServer !== null) {
    return `the service has the data of another server, that of ${present.otherServer}. To keep it, see docs/guides/migrating.md#adopt-the-ensemble. ${reuseAdvice}`;
  }
  return (
    (present.formerOwner === null
      ? refusalOfUpdate(present, source)
      : refusalOfTakeover(present)) ??
    refusalWithoutKeys(present, source) ??
    refusalOfWildcard(present, source)
  );
}

function refusalOfTakeover(present: PresentMember): string | null {
  if (!present.hasData()) return null;
  const remedy =
    present.formerOwner === 'another ensemble'
      ? ', or the directory is from before a replacement of the authorities. Copy the directory of this machine from the latest folder'
      : '. Use its directory';
  return `this machine has the data of ${present.formerOwner}${remedy}. ${reuseAdvice}`;
}

function refusalOfUpdate(present: PresentMember, source: MemberDirectory): string | null {
  if (present.settings().length === 0) return null;
  const { path, settings, base } = source;
  const installed = present.settings();
  const own = recordedValues(installed);
  const last = existsSync(present.path(lastName))
    ? recordedValues(present.settingsIn(lastName))
    : new Map(Object.entries(base?.values ?? {}));
  const edited = differingKeys(own, recordedValues(settings)).filter(
    (key) => own.has(key) && own.get(key) !== last.get(key),
  );
  if (edited.length > 0) {
    return `${present.settingsName} has values of its own for ${edited.join(', ')}. Put them into ${join(path, 'zoo.cfg')} and the ensemble folder, or delete these lines`;
  }
  const [data, logs] = directoriesOf(present.home, installed);
  if (!isSameDirectory(data, present.dataDirectory) && hasDatabase(data)) {
    return `it changes dataDir, and the data is in ${data}. Correct its zoo.cfg`;
  }
  if (isSameDirectory(logs, present.logDirectory) || !hasLogs(logs)) return null;
  return `it changes dataLogDir, and the logs are in ${logs}. Run systemctl stop meerkat, and move log.*, chain and a copy of historyId from version-2 there to version-2 in ${present.logDirectory}`;
}

/** A folder that was updated or rebuilt has no keys for some members. */
function refusalWithoutKeys(present: PresentMember, source: MemberDirectory): string | null {
  const { files } = source;
  const hasOwn = present.formerOwner === null && existsSync(present.path('member.pem'));
  if (!files.has('members-ca.pem') || files.has('member.pem') || hasOwn) return null;
  return 'it has no member.pem, and neither has this machine. Run meerkat certificates renew on its folder, and copy the directory again';
}

function refusalOfWildcard(present: PresentMember, source: MemberDirectory): string | null {
  const own = present.wildcardLine();
  if (own === null) return null;
  const problem = `server.${own.id} has the address ${own.addresses[0]?.host} on this machine`;
  const dynamicFile = valuesOf(present.settings()).get('dynamicConfigFile');
  if (dynamicFile !== undefined) return `${problem}. ${wildcardRemedy(dynamicFile)}`;
  if (source.host === null) return null;
  return `${problem}. To keep listening on all addresses, add ${listenOnAllKey}=true to its zoo.cfg`;
}

/** An adoption gives all directories the keys of one member, which may be the most open one. */
export function refusalOfForeignKeys(
  present: PresentMember,
  source: MemberDirectory,
): string | null {
  if (present.former === null || !present.hasJoined) return null;
  const { base, path } = source;
  const [own, wanted] = [valuesOf(present.settings()), recordedValues(present.mergedSettings())];
  const keys = [...wanted.keys()].filter(
    (key) => !own.has(key) && wanted.get(key) === base?.values[key],
  );
  if (keys.length === 0) return null;
  return `it has ${keys.join(', ')} from the member on which the ensemble was adopted, and ${present.settingsName} has not. Delete these lines from ${join(path, 'zoo.cfg')} and the ensemble folder, or add them to that file`;
}

/** The directory keeps the key of a port that `reconfig` has closed. */
export function refusalOfPlainPort(
  present: PresentMember,
  { revert = [] }: Consent,
): string | null {
  const [last, now, next] = [
    present.settingsIn(lastName),
    present.settings(),
    present.mergedSettings(),
  ].map((settings) => valuesOf(settings).has('clientPort'));
  if (!last || now || !next || !present.keysOfServer() || revert.includes('clientPort'))
    return null;
  return 'it would open clientPort, which this member has closed. Delete that key from its zoo.cfg. To open it on purpose, pass --revert clientPort';
}
